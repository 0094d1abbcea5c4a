package io.defradb.replication.service.sync;

import io.defradb.db.Transaction;
import io.defradb.db.account.Notice;
import io.defradb.embedded.sync.SyncProblem;
import io.defradb.replication.gate.changes.PullPage;
import io.defradb.replication.gate.problem.CommitProblems;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Collects the problems and warnings that the collections of a sync have with one peer. Not
 * thread-safe.
 */
final class Findings {

  final List<SyncProblem> problems = new ArrayList<>();
  final List<SyncProblem> warnings = new ArrayList<>();
  private final SyncContext context;
  private final LinkState state;
  private final Map<String, String> typeFailures;

  /** Receives the findings about collections that the peer does not share. */
  private final List<SyncProblem> unshared;

  /**
   * Creates empty lists.
   *
   * @param typeFailures why the peer's types were not adopted, by collection name
   * @param isRequired whether the peer must share every collection
   */
  Findings(
      SyncContext context, LinkState state, Map<String, String> typeFailures, boolean isRequired) {
    this.context = context;
    this.state = state;
    this.typeFailures = typeFailures;
    this.unshared = isRequired ? problems : warnings;
  }

  /** Adds what this database's own collections lack. */
  void checkLocal() {
    try (Transaction transaction = context.database().begin(true)) {
      for (String name : context.settings().collections()) {
        transaction
            .catalog()
            .activeByName(name)
            .ifPresentOrElse(
                collection -> checkLocal(transaction, collection),
                () ->
                    problems.add(
                        state.problems.of(
                            Notice.MISSING_COLLECTION,
                            name,
                            "",
                            typeFailures.getOrDefault(
                                name,
                                "this database lacks the type, and the peer does not provide it."
                                    + " Correct the name, or add the type"))));
      }
    }
  }

  private void checkLocal(Transaction transaction, CollectionVersion collection) {
    transaction
        .merger()
        .scanUnappliedFields(
            collection,
            field -> {
              warnings.add(
                  state.problems.of(new CommitProblems(transaction, collection).of(field)));
              return false;
            });
    if (collection.policy() != null) {
      warnings.add(
          state.problems.of(
              Notice.PROTECTED_COLLECTION,
              collection.name(),
              "",
              "the collection has a policy: each side receives only the documents that its identity"
                  + " may read"));
    }
  }

  /** Adds the reason why the peer does not exchange a collection in a configured direction. */
  void checkPeer(CollectionVersion collection, PullPage.Part part) {
    String name = collection.name();
    String typeFailure = typeFailures.get(name);
    if (!part.error().isEmpty()) {
      problems.add(
          state.problems.of(
              Notice.INVALID_FILTER, name, "", "the peer cannot use the filter: " + part.error()));
    } else if (context.isPushed(collection) && !part.isAccepted()
        || !context.pullFilter(collection).isEmpty() && !part.isListed()) {
      unshared.add(
          state.problems.of(
              Notice.MISSING_COLLECTION,
              name,
              "",
              typeFailure == null ? describeUnshared(name, part) : typeFailure));
    } else if (typeFailure != null) {
      warnings.add(state.problems.of(Notice.TYPES_NOT_UPDATED, name, "", typeFailure));
    }
  }

  private String describeUnshared(String name, PullPage.Part part) {
    if (part.isAccepted() || part.isListed()) {
      return "the peer does not " + (part.isAccepted() ? "push" : "pull") + " the collection";
    }
    return "the peer lacks this type, defines it differently, or does not sync it. Compare the kinds"
        + " of its fields. On a node that lacks it, run `defradb client schema pull -c "
        + name
        + " "
        + context.links().host().id()
        + "`";
  }
}
