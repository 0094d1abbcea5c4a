package io.defradb.objects.collection;

import io.defradb.error.DefraException;
import io.defradb.objects.Conflict;
import io.defradb.objects.spi.DocumentStore;
import io.defradb.objects.spi.Row;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads the conflicts of a collection from the change feed. It resolves them, delivers them as
 * objects, or both.
 */
final class ConflictWatch<T> extends FeedWatch {
  private static final int REPORTED_HEADS_MAX = 1024;

  private final DocumentStore store;
  private final ObjectLoader<T> loader;
  private final boolean isMerging;
  private final @Nullable Consumer<? super Conflict<T>> listener;
  private final Queue<Object> unread = new ArrayDeque<>();

  /** CIDs that were reported with a delete, and whose own entries may still follow. */
  private final Queue<Object> reportedHeads = new ArrayDeque<>();

  ConflictWatch(
      DocumentStore store,
      ObjectLoader<T> loader,
      boolean isMerging,
      @Nullable Consumer<? super Conflict<T>> listener,
      Consumer<? super RuntimeException> onFailure) {
    super(
        loader.mapping.name(),
        () ->
            isMerging
                ? store.conflictsToMerge(loader.mapping.name())
                : store.changes(loader.mapping.name(), true),
        onFailure);
    this.store = store;
    this.loader = loader;
    this.isMerging = isMerging;
    this.listener = listener;
  }

  @Override
  void step() throws InterruptedException {
    try {
      if (unread.isEmpty()) {
        unread.addAll(nextEntries());
      } else {
        deliver((Map<?, ?>) unread.element());
        unread.remove();
      }
    } catch (DefraException failure) {
      switch (failure.code()) {
        case FEED_GONE -> skipEntries();
        case INVALID_VALUE,
            FORBIDDEN,
            MISSING_ROLE,
            DOCUMENT_NOT_FOUND,
            UNIQUE_VIOLATION,
            TOO_LARGE ->
            unread.poll();
        default -> throw failure;
      }
      report(failure);
    }
  }

  private void deliver(Map<?, ?> entry) {
    String docId = String.valueOf(entry.get("docID"));
    List<Map<?, ?>> conflicts = Requests.objects(entry, "conflicts");
    boolean isSeen = true;
    for (Conflict<T> conflict :
        "delete".equals(entry.get("op")) ? ofDeletion(docId) : ofUpdate(entry, docId, conflicts)) {
      isSeen &= listener != null && call(listener, conflict);
    }
    if (isSeen && !conflicts.isEmpty()) {
      acknowledge(entry);
    }
  }

  private List<Conflict<T>> ofUpdate(Map<?, ?> entry, String docId, List<Map<?, ?>> all) {
    List<Map<?, ?>> conflicts =
        "create".equals(entry.get("op")) ? withoutFollowed(docId, all) : all;
    if (conflicts.isEmpty()) {
      return List.of();
    }
    Optional<Row> live;
    if (entry.get("deleted") != null) {
      live = Optional.empty();
    } else if (isMerging) {
      Set<String> ownFields =
          conflicts.stream()
              .filter(
                  it -> !LostValues.isReceived(it, "kept") || !LostValues.isReceived(it, "lost"))
              .map(it -> String.valueOf(it.get("field")))
              .collect(Collectors.toSet());
      live =
          Transactions.transact(
              store,
              transaction -> new ConflictMerger(transaction, loader).resolve(docId, ownFields));
    } else if (entry.get("after") instanceof Map<?, ?> after) {
      live = Optional.of(new Row(docId, Row.of(after, loader.fields(store)).values()));
    } else {
      live = read(docId, false);
    }
    return live.or(
            () -> reportedHeads.contains(entry.get("cid")) ? Optional.empty() : read(docId, true))
        .map(kept -> new LostValues<>(store, loader, kept).of(conflicts, live.isEmpty(), isMerging))
        .orElse(List.of());
  }

  /** Omits the past conflicts of a document that has just arrived. */
  private List<Map<?, ?>> withoutFollowed(String docId, List<Map<?, ?>> conflicts) {
    var graph = new CommitGraph(store, docId);
    try {
      return conflicts.stream()
          .filter(it ->
              !(it.get("kept") instanceof Map<?, ?> kept
                  && it.get("lost") instanceof Map<?, ?> lost
                  && graph.areFollowed(
                      List.of(
                          graph.get(String.valueOf(kept.get("cid"))),
                          graph.get(String.valueOf(lost.get("cid")))))))
          .toList();
    } catch (CommitGraph.IncompleteException unknown) {
      return conflicts;
    }
  }

  private List<Conflict<T>> ofDeletion(String docId) {
    List<CommitGraph.Commit> heads = new CommitGraph(store, docId).heads("_C");
    for (CommitGraph.Commit head : heads) {
      reportedHeads.add(head.cid());
      if (reportedHeads.size() > REPORTED_HEADS_MAX) {
        reportedHeads.remove();
      }
    }
    return heads.size() < 2
        ? List.of()
        : read(docId, true)
            .flatMap(last -> new LostValues<>(store, loader, last).ofDeletion(heads))
            .stream()
            .toList();
  }

  private Optional<Row> read(String docId, boolean isDeletedShown) {
    return Row.select(
            store,
            loader.mapping.name(),
            loader.fields(store),
            Map.of(),
            "showDeleted: " + isDeletedShown + " docID: " + Requests.quoted(docId))
        .stream()
        .findAny();
  }
}
