package io.defradb.fleet.service;

import io.defradb.acp.Principal;
import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.account.AccountEntry;
import io.defradb.db.account.Notice;
import io.defradb.db.account.NoticeStore;
import io.defradb.db.account.OwnCommits;
import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalValue;
import io.defradb.db.local.RecordKind;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.Origin;
import io.defradb.document.DocId;
import io.defradb.document.Value;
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
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * On a hub, accounts for its own writes that only devices of other groups are to receive. Groups
 * exchange no documents, so such a write never arrives. Only one thread at a time may update it.
 */
final class OtherGroupWrites {
  private static final LocalValue<Long> POSITION =
      LocalValue.of(RecordKind.GROUP_POSITION, Codec.VARINT);
  private static final int BATCHES_MAX = 20;

  private final Database database;
  private final Registry registry;
  private final Scopes scopes;
  private volatile @Nullable HubGroupRouting known;

  OtherGroupWrites(LinkServices links, Registry registry) {
    this.registry = registry;
    this.database = links.database();
    this.scopes = new Scopes(links.filters()::compile);
  }

  /** Returns the current rules of this hub's group; empty without a description. */
  Optional<HubGroupRouting> routing(FleetState state) {
    Description description = state.description().orElse(null);
    String group = state.member().flatMap(state::group).orElse(null);
    if (description == null || group == null) {
      return Optional.empty();
    }
    List<GroupFlows.Device> joined =
        description.layout().hasSeveralGroups()
            ? registry.devices(state).stream()
                .map(it -> new GroupFlows.Device(it.role(), it.name(), it.labels()))
                .toList()
            : List.of();
    HubGroupRouting routing = known;
    if (routing == null || !routing.isFor(description, joined)) {
      routing = new HubGroupRouting(description, group, joined, scopes);
      known = routing;
    }
    return Optional.of(routing);
  }

  /** Examines the new entries of the log, and removes the documents whose cause has ended. */
  void update(FleetState state) {
    HubGroupRouting routing = routing(state).orElse(null);
    if (routing == null) {
      return;
    }
    List<String> names = new ArrayList<>(state.description().orElseThrow().collections());
    try {
      names.forEach(name -> resolve(name, routing));
      recountIfNoneIsNamed();
      names.removeIf(it -> routing.down(it).others().isEmpty());
      boolean hasMore = !names.isEmpty();
      for (int i = 0; i < BATCHES_MAX && hasMore; i++) {
        hasMore = examineBatch(names, routing);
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
        database.read(it -> new NoticeStore(it).entries()).stream()
            .filter(entry -> entry.reason().equals(Notice.OTHER_GROUP.label()))
            .toList();
    if (entries.stream().anyMatch(entry -> entry.samples().isEmpty())) {
      ConflictRetry.OWN.commit(
          database,
          it -> {
            for (AccountEntry entry : entries) {
              new NoticeStore(it).replace(Notice.OTHER_GROUP, entry.collection(), 0, List.of());
            }
            POSITION.delete(it.local());
          });
    }
  }

  private void resolve(String name, HubGroupRouting routing) {
    List<DocId> ended =
        database.read(transaction ->
            new NoticeStore(transaction)
                .named(Notice.OTHER_GROUP, name).stream()
                    .filter(isForOthers(transaction, name, routing).negate())
                    .toList());
    if (!ended.isEmpty()) {
      ConflictRetry.OWN.commit(
          database, it -> new NoticeStore(it).resolve(Notice.OTHER_GROUP, name, ended));
    }
  }

  /** Returns whether the log may have further entries. */
  private boolean examineBatch(List<String> names, HubGroupRouting routing) {
    Map<String, List<DocId>> found = new HashMap<>();
    LogBatch batch;
    try (Transaction transaction = database.begin(true)) {
      batch = LogBatch.read(transaction, POSITION.get(transaction.local()).orElse(0L));
      names.forEach(name ->
          found.put(
              name,
              written(transaction, batch, name).stream()
                  .filter(isForOthers(transaction, name, routing))
                  .toList()));
    }
    if (!batch.entries().isEmpty()) {
      ConflictRetry.OWN.commit(
          database,
          it -> {
            found.forEach(
                (name, docIds) -> new NoticeStore(it).add(Notice.OTHER_GROUP, name, docIds));
            POSITION.set(it.local(), batch.lastSeq());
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
        .filter(entry -> !isRouted(transaction, entry))
        .map(LogEntry::docId)
        .filter(Objects::nonNull)
        .distinct()
        .toList();
  }

  private static Predicate<DocId> isForOthers(
      Transaction transaction, String name, HubGroupRouting routing) {
    CollectionVersion collection = transaction.catalog().activeByName(name).orElse(null);
    if (collection == null) {
      return _ -> false;
    }
    Predicate<Function<String, Value>> test = routing.forOthers(transaction.catalog(), collection);
    return docId ->
        transaction
            .documents(Principal.NODE)
            .get(collection, docId, false)
            .filter(it -> test.test(field -> it.value(collection.indexOf(field))))
            .isPresent();
  }

  /** Returns whether the other groups get a write from their own sinks. */
  private static boolean isRouted(Transaction transaction, LogEntry entry) {
    return entry.origin() instanceof Origin.Ingest ingest
        && HubGroupRouting.ROUTING_SINKS.contains(transaction.local(), ingest.sink());
  }
}
