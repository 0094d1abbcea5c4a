package io.defradb.replication.job.replicator;

import io.defradb.cache.LruMap;
import io.defradb.db.Transaction;
import io.defradb.db.account.Notice;
import io.defradb.db.account.NoticeStore;
import io.defradb.db.account.OwnCommits;
import io.defradb.document.DocId;
import io.defradb.document.DocIds;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Cid;
import io.defradb.replication.Problem;
import io.defradb.replication.gate.problem.ProblemLog;
import io.defradb.replication.protocol.push.PushLog;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps track of what the peer of a replicator does not show. It stores the names of all documents
 * that the peer has acknowledged without showing them, and a bounded list of problems for the
 * status. Thread-safe; calls may block on storage.
 */
final class ReplicatorProblems {
  static final String MESSAGE = "Replication to a peer has a problem";

  private static final int DOCUMENTS_MAX = 100;

  /** Number of problems with one cause, collection and field after which no more are listed. */
  static final int SIMILAR_MAX = 10;

  private final ProblemStore store;
  private final ProblemLog log;

  /** The listed problems by the name of their item. It is replaced under this object's lock. */
  private volatile Map<String, List<Problem>> listed;

  /** The names that {@link Recheck} is pushing, without those that were reported since. */
  private final Set<String> rechecked = new HashSet<>();

  /** The lost writes since {@link #takeLostWrites} by DocID, listed or not. Guarded by this. */
  private final Map<String, Problem> lostWrites = new LruMap<>(NoticeStore.NAMED_MAX);

  ReplicatorProblems(ProblemStore store, LongSupplier nanoTime) {
    this.store = store;
    this.log = new ProblemLog(MESSAGE, nanoTime);
    this.listed = store.read(PeerEntries.PROBLEMS);
    store
        .read(PeerEntries.LOST_WRITES)
        .forEach((docId, it) -> lostWrites.put(docId, it.getFirst()));
  }

  /** Returns the listed problems, with warnings last. */
  List<Problem> list() {
    Map<String, List<Problem>> now = listed;
    if (now.isEmpty()) {
      return List.of();
    }
    try (Transaction transaction = store.database().begin(true)) {
      return now.values().stream()
          .flatMap(List::stream)
          .filter(problem -> !isSettled(problem, transaction))
          .sorted(Comparator.comparing(problem -> problem.cause().severity()))
          .toList();
    }
  }

  /** Returns the listed names that the peer does not allow. Does not block. */
  Stream<String> unauthorized() {
    return listed.entrySet().stream()
        .filter(entry ->
            entry.getValue().stream().anyMatch(problem -> problem.cause() == Notice.NOT_AUTHORIZED))
        .map(Map.Entry::getKey);
  }

  /**
   * Passes on the last lost writes that are not settled. They are forgotten only after the account
   * has accepted them, so it can get them again after a crash.
   */
  synchronized void takeLostWrites(Consumer<List<Problem>> account) {
    List<Problem> taken = List.copyOf(lostWrites.values());
    if (taken.isEmpty()) {
      return;
    }
    account.accept(
        store
            .database()
            .read(transaction ->
                taken.stream().filter(problem -> !isSettled(problem, transaction)).toList()));
    changeLostWrites(() -> taken.forEach(it -> lostWrites.remove(it.docId())));
  }

  int countUnapplied() {
    return store.countUnapplied();
  }

  /**
   * Replaces the problems of pushed items. Returns whether the peer does not show some of them.
   * Call it before their acknowledgement is stored.
   */
  boolean report(List<PushItem> items, BatchDelivery.Result result) {
    if (result.problems().isEmpty() && listed.isEmpty()) {
      return false;
    }
    Map<String, List<Problem>> found = own(items, result);
    Set<String> unapplied = unapplied(found);
    unapplied.removeAll(result.failed());
    synchronized (this) {
      store(unapplied, Set.of(), found);
      rechecked.removeAll(unapplied);
    }
    // A key usually arrives a moment after its commit, so that only the recheck logs its absence.
    log(found, problem -> problem.cause() != Notice.MISSING_KEY);
    return !unapplied.isEmpty();
  }

  /**
   * Adds the documents that the peer lists as unapplied, so that they are checked. Returns whether
   * any of them differs from this node's.
   */
  synchronized boolean suspect(String collectionId, List<Problem> reported) {
    Set<String> names = new HashSet<>();
    try (Transaction transaction = store.database().begin(true)) {
      for (Problem problem : reported) {
        DocId docId = DocIds.parse(problem.docId());
        if (hasCommit(problem, transaction)
            && own(problem, collectionId, docId, transaction).isPresent()) {
          names.add(docId.text());
        }
      }
    }
    store.change(names, Set.of(), Map.of());
    return !names.isEmpty();
  }

  /**
   * Begins a recheck of at most {@code max} unapplied names after {@code last}, and returns them.
   */
  synchronized List<String> beginRecheck(String last, int max) {
    List<String> names = store.unapplied(last, max);
    rechecked.clear();
    rechecked.addAll(names);
    return names;
  }

  /** Stores the result of a recheck, and returns whether the peer shows more than before. */
  synchronized boolean endRecheck(List<PushItem> items, BatchDelivery.Result result) {
    Map<String, List<Problem>> found = own(items, result);
    found.keySet().retainAll(rechecked);
    Set<String> applied = new HashSet<>(found.keySet());
    applied.removeAll(unapplied(found));
    applied.removeAll(result.failed());
    applied.removeAll(result.rejected());
    store(Set.of(), applied, found);
    log(found, problem -> true);
    return !applied.isEmpty();
  }

  /**
   * Adds a warning that this node has found itself. It is listed under a name of its own, so that a
   * push of its document does not replace it.
   */
  synchronized void warn(Problem problem) {
    store(
        Set.of(),
        Set.of(),
        Map.of(warningName(problem.cause(), problem.docId()), List.of(problem)));
    log.add(store.peer(), problem);
  }

  private static String warningName(Notice cause, String docId) {
    return cause.label() + " " + docId;
  }

  /**
   * Empties the list, except for unapplied documents. Failed pushes return with the next attempt.
   */
  synchronized void clear() {
    Map<String, List<Problem>> none = new HashMap<>();
    listed.keySet().forEach(name -> none.put(name, List.of()));
    none.keySet().removeAll(unapplied(listed));
    store(Set.of(), Set.of(), none);
  }

  private static Set<String> unapplied(Map<String, List<Problem>> found) {
    Set<String> names = new HashSet<>(found.keySet());
    names.removeIf(name ->
        found.getOrDefault(name, List.of()).stream()
            .noneMatch(problem -> problem.cause().severity() == Notice.Severity.UNAPPLIED));
    return names;
  }

  private void log(Map<String, List<Problem>> found, Predicate<Problem> isLogged) {
    found.values().stream()
        .flatMap(List::stream)
        .filter(isLogged)
        .forEach(problem -> log.add(store.peer(), problem));
  }

  /** Returns the problems that concern this node's data, for every item. */
  private Map<String, List<Problem>> own(List<PushItem> items, BatchDelivery.Result result) {
    Map<String, List<Problem>> found = new TreeMap<>();
    try (Transaction transaction = store.database().begin(true)) {
      for (PushItem item : items) {
        List<Problem> own = new ArrayList<>();
        for (Problem problem : result.problems().getOrDefault(item.name(), List.of())) {
          PushLog head = item.logs().getFirst();
          own(problem, head.collectionId(), head.docId(), transaction).ifPresent(own::add);
        }
        found.put(item.name(), own.stream().distinct().toList());
      }
    }
    return found;
  }

  /**
   * Returns a problem with this node's names. Omits a field whose value this node lacks or does not
   * show either, because the nodes then do not differ.
   */
  private static Optional<Problem> own(
      Problem problem, String collectionId, @Nullable DocId docId, Transaction transaction) {
    CollectionVersion collection = transaction.catalog().activeById(collectionId).orElse(null);
    if (collection == null) {
      return Optional.empty();
    }

    Problem named = problem.at(collection.name(), docId == null ? "" : docId.text());
    boolean isOfValue =
        problem.cause().severity() == Notice.Severity.UNAPPLIED
            && problem.cause() != Notice.MISSING_KEY
            && !problem.commit().isEmpty();
    if (isOfValue
        && docId != null
        && (!hasCommit(problem, transaction)
            || transaction.merger().unappliedFields(collection, docId).stream()
                .anyMatch(field -> field.field().equals(problem.field())))) {
      return Optional.empty();
    }
    return isSettled(named, transaction) ? Optional.empty() : Optional.of(named);
  }

  /** Returns whether a warning is obsolete, because this node shows the same result by now. */
  private static boolean isSettled(Problem problem, Transaction transaction) {
    if (problem.isErasure()) {
      return transaction.commits().heads(new DocId(problem.docId())).isEmpty();
    }
    return problem.cause().isHarmless()
        && (hasCommit(problem, transaction) || hasEvictedCommit(problem, transaction));
  }

  /** A device also pushes its predecessor's commits, and hears which of them had lost. */
  private boolean isOnlyInherited(DocId docId) {
    try (Transaction transaction = store.database().begin(true)) {
      var own = new OwnCommits(transaction.commits());
      return own.commits()
          .compositeHeads(docId)
          .filter(heads -> !heads.isEmpty() && own.areAll(heads, it -> !OwnCommits.isOwn(it)))
          .isPresent();
    }
  }

  private static boolean hasEvictedCommit(Problem problem, Transaction transaction) {
    return !problem.docId().isEmpty()
        && transaction
            .catalog()
            .activeByName(problem.collection())
            .map(it ->
                transaction.markers().of(it.collectionId(), new DocId(problem.docId())).eviction())
            .filter(marker -> commit(problem).filter(marker::contains).isPresent())
            .isPresent();
  }

  static boolean hasCommit(Problem problem, Transaction transaction) {
    return commit(problem).filter(cid -> transaction.merger().isApplied(cid)).isPresent();
  }

  /** Returns the commit that a peer has named; empty if it has named none, or no valid CID. */
  private static Optional<Cid> commit(Problem problem) {
    try {
      return Optional.of(problem.commit()).filter(text -> !text.isEmpty()).map(Cid::fromText);
    } catch (DefraException failure) {
      if (failure.code() != ErrorCode.INVALID_CID) {
        throw failure;
      }
      return Optional.empty();
    }
  }

  /** Stores the names, and lists the problems as far as the limits allow. Guarded by this. */
  private void store(Set<String> unapplied, Set<String> applied, Map<String, List<Problem>> found) {
    changeLostWrites(() ->
        found.values().stream()
            .flatMap(List::stream)
            .filter(problem -> problem.cause() == Notice.LOST_WRITE)
            .filter(problem -> !isOnlyInherited(new DocId(problem.docId())))
            .forEach(problem -> lostWrites.put(problem.docId(), problem)));
    Map<String, List<Problem>> next = new TreeMap<>(listed);
    try (Transaction transaction = store.database().begin(true)) {
      next.values()
          .removeIf(
              problems -> problems.stream().allMatch(problem -> isSettled(problem, transaction)));
    }
    next.keySet().removeAll(found.keySet());
    found.forEach((name, problems) -> {
      if (next.size() < DOCUMENTS_MAX
          && problems.stream().anyMatch(problem -> countSimilar(problem, next) < SIMILAR_MAX)) {
        next.put(name, problems);
      }
    });
    Map<String, List<Problem>> changes = new HashMap<>(next);
    changes.entrySet().removeAll(listed.entrySet());
    listed.keySet().stream()
        .filter(name -> !next.containsKey(name))
        .forEach(name -> changes.put(name, List.of()));
    store.change(unapplied, applied, changes);
    if (next.isEmpty() && !listed.isEmpty()) {
      log.reset();
    }
    listed = next;
  }

  /** Changes the lost writes, and stores them, so that a restart conceals none. Guarded by this. */
  private void changeLostWrites(Runnable change) {
    Map<String, Problem> before = new HashMap<>(lostWrites);
    change.run();
    Map<String, List<Problem>> changes = new TreeMap<>();
    lostWrites.forEach((docId, problem) -> {
      if (!problem.equals(before.remove(docId))) {
        changes.put(docId, List.of(problem));
      }
    });
    before.keySet().forEach(docId -> changes.put(docId, List.of()));
    store.changeLostWrites(changes);
  }

  private static long countSimilar(Problem problem, Map<String, List<Problem>> all) {
    return all.values().stream()
        .flatMap(List::stream)
        .filter(other ->
            other.cause() == problem.cause()
                && other.collection().equals(problem.collection())
                && other.field().equals(problem.field()))
        .count();
  }
}
