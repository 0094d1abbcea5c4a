package io.defradb.fleet.service;

import io.defradb.acp.Principal;
import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.LocalState.Space;
import io.defradb.db.StoredDocument;
import io.defradb.db.Transaction;
import io.defradb.db.account.AccountEntry;
import io.defradb.db.account.AccountStore;
import io.defradb.db.account.OwnCommits;
import io.defradb.db.account.Reason;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.db.log.LogEntry;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.description.Description;
import io.defradb.fleet.description.GroupFlows;
import io.defradb.fleet.hub.Registry;
import io.defradb.fleet.state.FleetState;
import io.defradb.replication.LogBatch;
import io.defradb.replication.LoggedCollection;
import io.defradb.replication.gate.scope.Scopes;
import io.defradb.replication.service.LinkServices;
import io.defradb.schema.CollectionVersion;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/**
 * On a hub, accounts for its own writes that only devices of other groups are to receive. Groups
 * exchange no documents, so such a write never arrives. For one thread at a time.
 */
final class OtherGroupWrites {
  private static final byte[] POSITION = {'g'};
  private static final int BATCHES_MAX = 20;

  private final Database database;
  private final Registry registry;
  private final Scopes scopes;

  OtherGroupWrites(LinkServices links, Registry registry) {
    this.registry = registry;
    this.database = links.database();
    this.scopes = new Scopes(links.filters()::compile);
  }

  /** Examines the new entries of the log, and removes the documents whose cause has ended. */
  void update(FleetState state) {
    Description description = state.description().orElse(null);
    String group = state.member().flatMap(state::group).orElse(null);
    if (description == null || group == null) {
      return;
    }
    List<GroupFlows.Device> joined =
        description.layout().hasSeveralGroups()
            ? registry.devices(state).stream()
                .map(it -> new GroupFlows.Device(it.role(), it.name(), it.labels()))
                .toList()
            : List.of();
    var flows = new GroupFlows(description, group, joined);
    Map<String, GroupFlows.Filters> filters = new HashMap<>();
    description.collections().forEach(name -> filters.put(name, flows.down(name)));
    try {
      filters.forEach(this::resolve);
      recountIfNoneIsNamed();
      filters.values().removeIf(it -> it.others().isEmpty());
      boolean hasMore = !filters.isEmpty();
      for (int i = 0; i < BATCHES_MAX && hasMore; i++) {
        hasMore = examineBatch(filters);
      }
    } catch (DefraException failure) {
      if (failure.code() != ErrorCode.STORAGE_FULL) { // the status has the full disk
        throw failure;
      }
    }
  }

  /** Examines the whole log again when an entry has only documents that it cannot name. */
  private void recountIfNoneIsNamed() {
    List<AccountEntry> entries =
        database.read(it -> new AccountStore(it).entries()).stream()
            .filter(entry -> entry.reason().equals(Reason.OTHER_GROUP.label()))
            .toList();
    if (entries.stream().anyMatch(entry -> entry.samples().isEmpty())) {
      ConflictRetry.OWN.commit(
          database,
          it -> {
            for (AccountEntry entry : entries) {
              new AccountStore(it).replace(Reason.OTHER_GROUP, entry.collection(), 0, List.of());
            }
            it.local().delete(Space.ACCOUNT, POSITION);
          });
    }
  }

  private void resolve(String name, GroupFlows.Filters filters) {
    List<DocId> ended =
        database.read(
            transaction ->
                new AccountStore(transaction)
                    .named(Reason.OTHER_GROUP, name).stream()
                        .filter(isForOthers(transaction, name, filters).negate())
                        .toList());
    if (!ended.isEmpty()) {
      ConflictRetry.OWN.commit(
          database, it -> new AccountStore(it).resolve(Reason.OTHER_GROUP, name, ended));
    }
  }

  /** Returns whether the log may have further entries. */
  private boolean examineBatch(Map<String, GroupFlows.Filters> filters) {
    Map<String, List<DocId>> found = new HashMap<>();
    LogBatch batch;
    try (Transaction transaction = database.begin(true)) {
      byte[] stored = transaction.local().get(Space.ACCOUNT, POSITION);
      batch = LogBatch.read(transaction, stored == null ? 0 : new ByteSource(stored).varint());
      filters.forEach(
          (name, down) ->
              found.put(
                  name,
                  written(transaction, batch, name).stream()
                      .filter(isForOthers(transaction, name, down))
                      .toList()));
    }
    if (!batch.entries().isEmpty()) {
      ConflictRetry.OWN.commit(
          database,
          it -> {
            found.forEach(
                (name, docIds) -> new AccountStore(it).add(Reason.OTHER_GROUP, name, docIds));
            it.local()
                .put(Space.ACCOUNT, POSITION, new ByteSink().varint(batch.lastSeq()).toBytes());
          });
    }
    return batch.isFull();
  }

  private static List<DocId> written(Transaction transaction, LogBatch batch, String name) {
    String id =
        transaction.catalog().activeByName(name).map(CollectionVersion::collectionId).orElse("");
    return batch.entries().stream()
        .filter(
            entry -> OwnCommits.isOwn(entry) && LoggedCollection.id(transaction, entry).equals(id))
        .map(LogEntry::docId)
        .filter(Objects::nonNull)
        .distinct()
        .toList();
  }

  private Predicate<DocId> isForOthers(
      Transaction transaction, String name, GroupFlows.Filters filters) {
    CollectionVersion collection = transaction.catalog().activeByName(name).orElse(null);
    if (collection == null) {
      return any -> false;
    }
    return docId ->
        transaction
            .documents(Principal.NODE)
            .get(collection, docId, false)
            .filter(it -> !matches(transaction, collection, filters.own(), it))
            .filter(it -> matches(transaction, collection, filters.others(), it))
            .isPresent();
  }

  private boolean matches(
      Transaction transaction,
      CollectionVersion collection,
      Set<String> filters,
      StoredDocument document) {
    return filters.stream()
        .flatMap(filter -> scopes.test(collection, filter, transaction.catalog()).stream())
        .anyMatch(it -> it.predicate().test(field -> document.value(collection.indexOf(field))));
  }
}
