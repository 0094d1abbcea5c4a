package io.defradb.objects.collection;

import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.document.ValueCbor;
import io.defradb.error.DefraException;
import io.defradb.multiformats.Bytes;
import io.defradb.objects.collection.CommitGraph.Commit;
import io.defradb.objects.collection.CommitGraph.IncompleteException;
import io.defradb.objects.mapping.MappedField;
import io.defradb.objects.merge.ThreeWayMerge;
import io.defradb.objects.spi.DocumentStore;
import io.defradb.objects.spi.Row;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Merges the concurrent versions of a field. The result depends only on the field's commits, so
 * devices that merge at the same time write the same value, and then stop.
 */
record ConflictMerger(DocumentStore store, ObjectLoader<?> loader) {
  /** Limits the merges of ancestors, which are needed after devices have merged crosswise. */
  private static final int DEPTH_MAX = 500;

  /** Returns false for scalars, and for arrays, whose positions have a meaning. */
  static boolean isMergeable(MappedField field) {
    return (field.kind() == FieldKind.JSON || field.kind().isArray())
        && !field.valueClass().isArray();
  }

  /**
   * Writes the merged values of a document, and returns its new state; empty if it is deleted.
   * Versions that a later commit has followed are left to their writers, who may have accepted the
   * result.
   *
   * @param ownFields the fields of which this database has written one of the versions
   */
  Optional<Row> resolve(String docId, Set<String> ownFields) {
    return new Requests(store)
        .byDocIds(loader.mapping.name(), loader.fields(store), List.of(docId)).stream()
            .findAny()
            .map(row -> {
              Map<String, Value> changes = new HashMap<>();
              loader.mapping.fields().stream()
                  .filter(ConflictMerger::isMergeable)
                  .forEach(
                      field -> changes.put(field.name(), merged(row, field, ownFields::contains)));
              loader
                  .mapping
                  .absent()
                  .aliases()
                  .forEach((alias, name) -> {
                    Value merged = changes.get(name);
                    if (merged != null && alias.equals(sharedName(row, name))) {
                      changes.put(alias, merged);
                    }
                  });
              changes.entrySet().removeAll(row.values().entrySet());
              if (!changes.isEmpty()) {
                store.update(loader.mapping.name(), docId, changes);
              }
              return row.with(changes);
            });
  }

  /**
   * Returns the current value if its history is cut or encrypted, or if the class rejects the
   * merged value.
   */
  Value merged(Row row, MappedField field) {
    return merged(row, field, _ -> true);
  }

  private Value merged(Row row, MappedField field, Predicate<String> isOwn) {
    String name = sharedName(row, field.name());
    Value current = row.values().getOrDefault(name, Value.NULL);
    var graph = new CommitGraph(store, row.docId());
    List<Commit> heads = graph.heads(name);
    if (heads.size() < 2
        || (!isOwn.test(name) && !isOwn.test(field.name()) && graph.areFollowed(heads))) {
      return current;
    }
    try {
      Value merged = new Versions(graph, field.kind(), new HashMap<>()).merge(heads, 0);
      loader.load(store, row.with(Map.of(name, merged)));
      return merged;
    } catch (DefraException unfit) {
      if (unfit.code().category().isRetryable()) {
        throw unfit;
      }
      return current;
    }
  }

  /**
   * Returns whether two commits of a document have added equal elements to a list in a field, or
   * have replaced the same element. The class decides what is a list and what is a set.
   */
  boolean contestElements(
      Row row, String field, CommitGraph graph, String keptCid, String lostCid) {
    FieldKind kind = loader.fields(store).get(field);
    if (kind == null || (kind != FieldKind.JSON && !kind.isArray())) {
      return false;
    }
    try {
      String keptField = graph.get(keptCid).fields().get(field);
      String lostField = graph.get(lostCid).fields().get(field);
      if (keptField == null || lostField == null) {
        return false;
      }
      List<Commit> kept = List.of(graph.get(keptField));
      Commit lost = graph.get(lostField);
      var versions = new Versions(graph, kind, new HashMap<>());
      Value ancestor = versions.merge(graph.ancestors(kept, lost), 0);
      Value winner = versions.merge(kept, 0);
      Value loser = versions.merge(List.of(lost), 0);
      Value united = new ThreeWayMerge().of(ancestor, winner, loser);
      Value complete = ThreeWayMerge.repeatingContestedAdditions().of(ancestor, winner, loser);
      return !united.equals(complete)
          && !seen(loader, row, field, united).equals(seen(loader, row, field, complete));
    } catch (IncompleteException unknown) {
      return true;
    }
  }

  /** Returns a field's value after the class has read and written it; empty if it is rejected. */
  private <T> List<Value> seen(ObjectLoader<T> loader, Row row, String field, Value value) {
    String property = loader.mapping.absent().aliases().getOrDefault(field, field);
    Map<String, Value> values = new HashMap<>(Map.of(field, value));
    values.put(property, value);
    return loader.load(store, List.of(row.with(values)), Set.of(), unreadable -> {}).stream()
        .map(it -> loader.mapping.encode(it.object()).getOrDefault(property, Value.NULL))
        .toList();
  }

  /** Returns the former name of a property if its value is read from that field. */
  private String sharedName(Row row, String name) {
    Map<String, FieldKind> kinds = loader.fields(store);
    return loader.mapping.absent().aliases().entrySet().stream()
        .filter(it -> it.getValue().equals(name))
        .map(Map.Entry::getKey)
        .filter(alias ->
            row.values().containsKey(alias)
                && kinds.get(alias) == kinds.get(name)
                && loader.load(store, row).value(name).equals(row.values().get(alias)))
        .findAny()
        .orElse(name);
  }

  private record Versions(CommitGraph graph, FieldKind kind, Map<List<Commit>, Value> merged) {
    Value merge(List<Commit> commits, int depth) {
      Value known = commits.isEmpty() ? Value.NULL : merged.get(commits);
      if (known != null) {
        return known;
      }
      if (depth > DEPTH_MAX) {
        throw new IncompleteException();
      }
      List<Version> versions = new ArrayList<>();
      for (Commit commit : commits) {
        versions.add(new Version(commit, Bytes.wrap(graph.data(commit))));
      }
      versions.sort(Version.WINNER_FIRST);
      Value result = ValueCbor.decode(kind, versions.get(0).data);
      for (int i = 1; i < versions.size(); i++) {
        Value next = ValueCbor.decode(kind, versions.get(i).data);
        if (!next.equals(result)) {
          List<Commit> ancestors =
              graph.ancestors(
                  versions.subList(0, i).stream().map(Version::commit).toList(),
                  versions.get(i).commit);
          result = new ThreeWayMerge().of(merge(ancestors, depth + 1), result, next);
        }
      }
      merged.put(commits, result);
      return result;
    }
  }

  private record Version(Commit commit, Bytes data) {
    /** The order of the database's merge rule. */
    static final Comparator<Version> WINNER_FIRST =
        Comparator.<Version>comparingLong(it -> it.commit.height())
            .thenComparing(it -> it.data.unsafeArray(), Arrays::compareUnsigned)
            .thenComparing(it -> it.commit.cid())
            .reversed();
  }
}
