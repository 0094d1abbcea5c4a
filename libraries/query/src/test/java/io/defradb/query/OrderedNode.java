package io.defradb.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.LocalAccessControl;
import io.defradb.acp.Principal;
import io.defradb.acp.PublicDocuments;
import io.defradb.db.CountingSnapshot;
import io.defradb.db.Transaction;
import io.defradb.db.ValueRange;
import io.defradb.db.feed.Feed;
import io.defradb.db.feed.FeedState;
import io.defradb.db.index.DocumentIndexes;
import io.defradb.db.index.IndexKeys;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.local.Space;
import io.defradb.db.log.LogKeys;
import io.defradb.db.order.OrderLimits;
import io.defradb.db.order.OrderMaintainer;
import io.defradb.db.parallel.IdleCoreExecutor;
import io.defradb.db.retention.reclaim.Reclaimer;
import io.defradb.db.retention.removal.Removal;
import io.defradb.db.txn.DatabaseOptions;
import io.defradb.db.txn.StoreDatabase;
import io.defradb.db.write.BlockFactory;
import io.defradb.db.write.StoreWriter.WriteSettings;
import io.defradb.db.write.WriteRandom;
import io.defradb.ddl.CollectionEditor;
import io.defradb.document.DocId;
import io.defradb.document.JsonWriter;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.event.EventBus;
import io.defradb.graphql.GraphqlParser;
import io.defradb.query.operator.QueryLimits;
import io.defradb.query.plan.PlanNode;
import io.defradb.query.plan.Planner;
import io.defradb.query.plan.ViewQueries;
import io.defradb.query.rule.PlanRules;
import io.defradb.schema.CollectionVersion;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.Snapshot;
import io.defradb.storage.WriteBatch;
import io.defradb.storage.memory.MemoryStore;
import io.defradb.v019.policy.PolicyText;
import io.defradb.v019.query.ReferenceSemantics;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * A database whose index orders advance only when a test or a query requests it, and whose store
 * counts the reads of documents and can fail.
 */
final class OrderedNode implements AutoCloseable {
  static final Principal ANN = new Principal("did:key:ann");

  private static final String POLICY =
      """
      name: readings
      actor:
        name: actor
      resources:
        reading:
          permissions:
            read: {expr: owner}
            update: {expr: owner}
            delete: {expr: owner}
          relations:
            owner: {types: [actor]}
      """;

  private final KeyValueStore memory = new MemoryStore();
  private final KeyValueStore store = new ObservedStore();
  private final OrderLimits limits;
  private final GraphqlParser parser = new GraphqlParser();
  private RequestRunner optimized = runner(PlanRules::rewrite, QueryLimits.DEFAULT);
  private final RequestRunner scanning = runner(UnaryOperator.identity(), QueryLimits.DEFAULT);
  private StoreDatabase database;
  private OrderMaintainer maintainer;
  private long reads;
  private long frames;
  private long writesLeft = Long.MAX_VALUE;

  OrderedNode(OrderLimits limits) {
    this.limits = limits;
    open();
  }

  private static RequestRunner runner(UnaryOperator<PlanNode> rules, QueryLimits limits) {
    return new RequestRunner(
        limits,
        new Planner(rules, ViewQueries.NONE, new ReferenceSemantics()),
        RequestExplainer.NONE);
  }

  private void open() {
    InstantSource clock = InstantSource.fixed(Instant.EPOCH);
    var settings =
        new WriteSettings(
            new BlockFactory(null, IdleCoreExecutor.NONE),
            new DocumentIndexes(new IndexKeys(null), limits),
            WriteRandom.of(new Random(1)),
            new LocalAccessControl(true, PublicDocuments.ALLOWED, clock, new PolicyText()),
            clock);
    database =
        StoreDatabase.open(store, DatabaseOptions.of(Durability.OS, settings), new EventBus());
    maintainer = new OrderMaintainer(database, store, limits, () -> {});
    maintainer.serve(database.orders(), maintainer::update);
  }

  /** Limits the memory of the optimized queries. */
  void limitMemory(long bytes) {
    optimized = runner(PlanRules::rewrite, new QueryLimits(bytes, Long.MAX_VALUE));
  }

  String query(String request) {
    try (Transaction transaction = begin(true)) {
      return run(request, transaction, ANN);
    }
  }

  StoreDatabase database() {
    return database;
  }

  void restart() {
    database.close();
    open();
  }

  void countRemoved(String collection) {
    try (Transaction transaction = begin(true)) {
      maintainer.countRemoved(
          transaction
              .catalog()
              .shortId(transaction.catalog().requireByName(collection).collectionId()));
    }
  }

  /** Erases a document, and returns the number of log frames that were read for it. */
  long erase(String collection, DocId docId) {
    var feed =
        new Feed(
            database,
            FeedState.open(store, "", new Random(1)),
            new EventBus(),
            InstantSource.system());
    var reclaimer = new Reclaimer(database, store, feed, maintainer, () -> {});
    String id = database.read(it -> it.catalog().requireByName(collection).collectionId());
    reclaimer.run();
    frames = 0;
    reclaimer.erase(id, List.of(docId));
    reclaimer.run();
    assertThat(reclaimer.isScrubbed(id, List.of(docId))).isTrue();
    return frames;
  }

  void updateOrders() {
    maintainer.update();
  }

  /** Stops an update after some writes, as a kill or a full disk would. */
  void interruptUpdate(int writes) {
    writesLeft = writes;
    try {
      maintainer.update();
    } catch (DefraException full) {
      assertThat(full.code()).isEqualTo(ErrorCode.STORAGE_FULL);
    }
    writesLeft = Long.MAX_VALUE;
  }

  /** Deletes the entries of the log, or their images, before the newest entry. */
  void expire(ColumnFamily column) {
    try (Transaction transaction = begin(true)) {
      store.write(
          new WriteBatch()
              .deleteRange(column, LogKeys.seq(0), LogKeys.seq(transaction.log().newestSeq())),
          Durability.OS);
    }
  }

  /** Removes documents or commits, as retention does. */
  void remove(Consumer<Removal> work) {
    database.remove(removal -> {
      work.accept(removal);
      return true;
    });
  }

  Transaction begin(boolean isReadOnly) {
    return database.begin(isReadOnly);
  }

  void write(Consumer<Transaction> changes) {
    try (Transaction transaction = begin(false)) {
      changes.accept(transaction);
      transaction.commit();
    }
  }

  /** Adds types. With {@code @policy}, only its owner may read a document that has an owner. */
  void addSchema(String sdl) {
    write(transaction -> {
      String id = transaction.access().addPolicy(ANN, POLICY);
      new CollectionEditor()
          .add(
              transaction,
              sdl.replace("@policy", "@policy(id: \"" + id + "\", resource: \"reading\")"));
    });
  }

  void mutate(String fields) {
    write(transaction -> run("mutation {" + fields + "}", transaction, ANN));
  }

  String run(String request, Transaction transaction, Principal principal) {
    return run(optimized, request, transaction, principal);
  }

  private String run(
      RequestRunner runner, String request, Transaction transaction, Principal principal) {
    var out = new JsonWriter();
    runner.run(
        parser.parse(request, "", Map.of(), transaction.catalog()).asked(),
        transaction,
        principal,
        out);
    return new String(out.toBytes(), StandardCharsets.UTF_8);
  }

  /** Requires the result of a scan, and returns the number of documents that the query read. */
  long check(String request, Transaction transaction, Principal principal) {
    String expected = run(scanning, request, NoRanges.in(transaction), principal);
    reads = 0;
    assertThat(run(request, transaction, principal)).as(request).isEqualTo(expected);
    return reads;
  }

  long check(String request) {
    try (Transaction transaction = begin(true)) {
      return check(request, transaction, ANN);
    }
  }

  /** Checks a mutation like a query, and discards its changes. */
  long checkMutation(String fields) {
    String request = "mutation {" + fields + "}";
    String expected;
    try (Transaction transaction = begin(false)) {
      expected = run(scanning, request, NoRanges.in(transaction), ANN);
    }
    try (Transaction transaction = begin(false)) {
      reads = 0;
      assertThat(run(request, transaction, ANN)).as(request).isEqualTo(expected);
      return reads;
    }
  }

  /** Returns the first values in the order of a key, including those of outdated entries. */
  List<Value> firstKeyValues(String collection) {
    try (Transaction transaction = begin(true)) {
      CollectionVersion version = transaction.catalog().requireByName(collection);
      List<Integer> key = version.identity().key().stream().map(version::indexOf).toList();
      return transaction
          .documents(ANN)
          .ranges(version, bytes -> {})
          .open(ValueRange.of(version, key, List.of()))
          .prefixes(1, Long.MAX_VALUE)
          .stream()
          .map(it -> it.get(0))
          .toList();
    }
  }

  /** Returns the stored size of all orders. */
  long orderBytes() {
    long bytes = 0;
    var space = Space.INDEX_ORDER.range();
    try (Snapshot snapshot = memory.snapshot();
        Cursor entries = snapshot.cursor(ColumnFamilies.LOCAL, space, false)) {
      while (entries.next()) {
        bytes += entries.value().length;
      }
    }
    return bytes;
  }

  @Override
  public void close() {
    database.close();
    store.close();
  }

  private final class ObservedStore implements KeyValueStore {
    @Override
    public Snapshot snapshot() {
      return new CountingSnapshot(
          memory.snapshot(),
          column -> {
            reads += column.equals(ColumnFamilies.STATE) ? 1 : 0;
            frames += column.equals(LogKeys.ENTRIES) ? 1 : 0;
          });
    }

    @Override
    public void write(WriteBatch batch, Durability durability) {
      if (writesLeft-- <= 0) {
        throw new DefraException(ErrorCode.STORAGE_FULL, "the disk is full");
      }
      memory.write(batch, durability);
    }

    @Override
    public long sizeBytes() {
      return memory.sizeBytes();
    }

    @Override
    public void close() {
      memory.close();
    }
  }
}
