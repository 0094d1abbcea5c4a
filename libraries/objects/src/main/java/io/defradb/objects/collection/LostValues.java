package io.defradb.objects.collection;

import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.document.ValueConverter;
import io.defradb.objects.Conflict;
import io.defradb.objects.collection.CommitGraph.Commit;
import io.defradb.objects.collection.CommitGraph.IncompleteException;
import io.defradb.objects.mapping.MappedRelation;
import io.defradb.objects.merge.ThreeWayMerge;
import io.defradb.objects.spi.DocumentStore;
import io.defradb.objects.spi.Row;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts the conflicts of one document in the change feed to objects. For one thread. */
final class LostValues<T> {
  private final DocumentStore store;
  private final ObjectLoader<T> loader;
  private final Row kept;
  private final CommitGraph graph;
  private final Map<String, FieldKind> kinds;
  private final Map<Set<String>, Optional<Row>> ancestors = new HashMap<>();

  /** The CIDs of the commits in conflict that were written by peers. */
  private final Set<String> received = new HashSet<>();

  private record Loss(String field, Value value, String keptCid, String lostCid) {}

  LostValues(DocumentStore store, ObjectLoader<T> loader, Row kept) {
    this.store = store;
    this.loader = loader;
    this.kept = kept;
    this.graph = new CommitGraph(store, kept.docId());
    this.kinds = loader.fields(store);
  }

  /**
   * Returns a conflict for the last lost value of each field, and further conflicts if several
   * writers have lost.
   *
   * @param isMerged whether to omit the values whose changes the kept values include
   */
  List<Conflict<T>> of(List<Map<?, ?>> conflicts, boolean isDeleted, boolean isMerged) {
    List<List<Loss>> groups = new ArrayList<>();
    for (List<Loss> losses : byField(conflicts)) {
      Set<Value> values = new HashSet<>();
      for (Loss loss : withoutSuperseded(losses)) {
        if ((isDeleted || !isKept(loss, isMerged)) && values.add(loss.value)) {
          if (groups.size() < values.size()) {
            groups.add(new ArrayList<>());
          }
          groups.get(values.size() - 1).add(loss);
        }
      }
    }
    return groups.stream().map(group -> conflict(group, isDeleted)).toList();
  }

  /**
   * Returns the updates that a peer's delete did not know of. The feed has no conflict for them,
   * but they remain heads of the document.
   */
  Optional<Conflict<T>> ofDeletion(List<Commit> heads) {
    List<Loss> losses =
        heads.stream()
            .flatMap(head -> head.fields().keySet().stream())
            .filter(kinds::containsKey)
            .distinct()
            .map(field ->
                new Loss(
                    field,
                    kept.values().getOrDefault(field, Value.NULL),
                    heads.getFirst().cid(),
                    heads.getLast().cid()))
            .toList();
    return losses.isEmpty() ? Optional.empty() : Optional.of(conflict(losses, true));
  }

  /** Returns the losses of each known field, the last first. */
  private Collection<List<Loss>> byField(List<Map<?, ?>> conflicts) {
    Map<String, List<Loss>> losses = new TreeMap<>();
    for (Map<?, ?> conflict : conflicts) {
      String field = String.valueOf(conflict.get("field"));
      FieldKind kind = kinds.get(field);
      if (kind != null
          && conflict.get("lost") instanceof Map<?, ?> lost
          && conflict.get("kept") instanceof Map<?, ?> won) {
        if (isReceived(conflict, "kept")) {
          received.add(String.valueOf(won.get("cid")));
        }
        if (isReceived(conflict, "lost")) {
          received.add(String.valueOf(lost.get("cid")));
        }
        losses
            .computeIfAbsent(field, _ -> new ArrayList<>())
            .addFirst(
                new Loss(
                    field,
                    ValueConverter.ROUNDING.field(field, kind.asStored(), lost.get("value")),
                    String.valueOf(won.get("cid")),
                    String.valueOf(lost.get("cid"))));
      }
    }
    return losses.values();
  }

  /**
   * Returns whether a peer has written a side of a conflict, which is {@code kept} or {@code lost}.
   */
  static boolean isReceived(Map<?, ?> conflict, String side) {
    return conflict.get(side) instanceof Map<?, ?> commit
        && commit.get("origin") instanceof Map<?, ?> origin
        && "remote".equals(origin.get("kind"));
  }

  /**
   * Omits the values that their own writers have replaced. A peer's commit does not replace a value
   * of this database, because it may be the merge in which that value has lost.
   */
  private List<Loss> withoutSuperseded(List<Loss> losses) {
    if (losses.size() == 1 || isCounter(losses.getFirst())) {
      return losses;
    }
    try {
      Set<String> cids =
          losses.stream()
              .flatMap(it -> Stream.of(it.keptCid, it.lostCid))
              .collect(Collectors.toCollection(HashSet::new));
      Set<String> replaced = new HashSet<>(graph.superseded(cids));
      replaced.retainAll(received);
      cids.removeAll(received);
      replaced.addAll(graph.superseded(cids));
      return losses.stream().filter(it -> !replaced.contains(it.lostCid)).toList();
    } catch (IncompleteException unknown) {
      return losses;
    }
  }

  private boolean isCounter(Loss loss) {
    return loader.mapping.fields().stream()
        .anyMatch(it -> it.isCounter() && it.name().equals(loss.field));
  }

  private boolean isKept(Loss loss, boolean isMerged) {
    Value current = kept.values().getOrDefault(loss.field, Value.NULL);
    return !isCounter(loss)
        && (current.equals(loss.value)
            || (isMerged
                && ancestor(loss)
                    .filter(row ->
                        ThreeWayMerge.includes(
                                row.values().getOrDefault(loss.field, Value.NULL),
                                current,
                                loss.value)
                            && isShown(row, loss))
                    .isPresent()))
        && !(isMerged
            && new ConflictMerger(store, loader)
                .contestElements(kept, loss.field, graph, loss.keptCid, loss.lostCid));
  }

  /**
   * Returns false if the class ignores a merged change, as under the second name of a renamed
   * property.
   */
  private boolean isShown(Row ancestor, Loss loss) {
    List<Value> seen =
        loader
            .load(
                store,
                List.of(ancestor, kept, kept.with(Map.of(loss.field, loss.value))),
                Set.of(),
                unreadable -> {})
            .stream()
            .map(it -> loader.mapping.encode(it.object()).getOrDefault(loss.field, Value.NULL))
            .toList();
    return seen.size() < 3 || ThreeWayMerge.includes(seen.get(0), seen.get(1), seen.get(2));
  }

  /** Returns a row without values if the sides share no commit, and nothing if that is unknown. */
  private Optional<Row> ancestor(Loss loss) {
    return ancestors.computeIfAbsent(
        new HashSet<>(List.of(loss.keptCid, loss.lostCid)),
        _ -> {
          try {
            List<Commit> common =
                graph.ancestors(List.of(graph.get(loss.keptCid)), graph.get(loss.lostCid));
            return Optional.of(
                common.isEmpty()
                    ? new Row(kept.docId(), Map.of())
                    : graph.state(common.getFirst(), loader.mapping.name(), kinds));
          } catch (IncompleteException unknown) {
            return Optional.empty();
          }
        });
  }

  private Conflict<T> conflict(List<Loss> losses, boolean isDeleted) {
    Row lost = kept.with(losses.stream().collect(Collectors.toMap(Loss::field, Loss::value)));
    List<Row> ancestor = ancestor(losses.getFirst()).filter(this::wasSaved).stream().toList();
    return new Conflict<>(
        loader.load(store, kept).object(),
        loader.load(store, lost).object(),
        losses.stream().map(this::property).distinct().sorted().toList(),
        isDeleted,
        loader.load(store, ancestor, Set.of(), unreadable -> {}).stream()
            .map(Loaded::object)
            .findAny()
            .orElse(null));
  }

  /** Returns false for the first commits of a key, which separate creations share. */
  private boolean wasSaved(Row state) {
    Map<String, Value> values = new HashMap<>(state.values());
    loader.mapping.fields().stream()
        .filter(it -> it.isId() || it.isCounter())
        .forEach(it -> values.remove(it.name()));
    return values.values().stream().anyMatch(it -> !it.isNull());
  }

  private String property(Loss loss) {
    return loader.mapping.links().stream()
        .filter(it -> it.linkField().equals(loss.field))
        .map(MappedRelation::name)
        .findAny()
        .orElse(loader.mapping.absent().aliases().getOrDefault(loss.field, loss.field));
  }
}
