package io.defradb.db.merge;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.acp.AccessControl;
import io.defradb.acp.DocumentAccess;
import io.defradb.acp.LocalAccessControl;
import io.defradb.acp.Principal;
import io.defradb.acp.PublicDocuments;
import io.defradb.crdt.Delta;
import io.defradb.crypto.Signer;
import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.dag.DagLink;
import io.defradb.db.CommitReader;
import io.defradb.db.Database;
import io.defradb.db.DocumentCursor;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.MergeOutcome;
import io.defradb.db.StoredDocument;
import io.defradb.db.Transaction;
import io.defradb.db.index.DocumentIndexes;
import io.defradb.db.index.IndexKeys;
import io.defradb.db.ingest.Ingest;
import io.defradb.db.ingest.IngestBatch;
import io.defradb.db.ingest.IngestOperation;
import io.defradb.db.ingest.SourcePartition;
import io.defradb.db.keys.StoredFields;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogImage;
import io.defradb.db.log.LogReader;
import io.defradb.db.log.Origin;
import io.defradb.db.order.OrderLimits;
import io.defradb.db.parallel.IdleCoreExecutor;
import io.defradb.db.txn.DatabaseOptions;
import io.defradb.db.txn.StoreDatabase;
import io.defradb.db.txn.TransactionLimits;
import io.defradb.db.write.BlockFactory;
import io.defradb.db.write.StoreWriter.WriteSettings;
import io.defradb.db.write.WriteRandom;
import io.defradb.ddl.CollectionEditor;
import io.defradb.document.DocId;
import io.defradb.document.DocumentJson;
import io.defradb.document.FieldKind;
import io.defradb.document.JsonWriter;
import io.defradb.document.Value;
import io.defradb.event.EventBus;
import io.defradb.graphql.GraphqlParser;
import io.defradb.graphql.execution.GraphqlExecutor;
import io.defradb.graphql.execution.GraphqlRequest;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.query.operator.QueryLimits;
import io.defradb.query.plan.ViewQueries;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.SchemaFieldKind;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.memory.MemoryStore;
import io.defradb.v019.Dialect;
import io.defradb.v019.policy.PolicyText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** An in-memory database that writes and merges commits, with methods to inspect it. */
public final class Replica {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final KeyValueStore store;
  private final EventBus events = new EventBus();
  private final WriteSettings settings;
  private StoreDatabase database;

  public Replica(String sdl, WriteRandom random, @Nullable Signer signer) {
    this(new MemoryStore(), sdl, random, signer, InstantSource.system());
  }

  /** Creates a database on a store that may already contain the collections of {@code sdl}. */
  public Replica(
      KeyValueStore store,
      String sdl,
      WriteRandom random,
      @Nullable Signer signer,
      InstantSource clock) {
    this(store, sdl, random, signer, clock, null);
  }

  /**
   * A policy for collections, and the identity that adds it.
   *
   * @param text in YAML or JSON; its ID depends on text and author
   */
  public record Protection(Principal author, String text, PublicDocuments publicDocuments) {
    /** Creates a protection that allows public documents, with which tests mix protected ones. */
    public Protection(Principal author, String text) {
      this(author, text, PublicDocuments.ALLOWED);
    }
  }

  /** Creates a database, with access control if there is a {@code protection}. */
  public Replica(
      KeyValueStore store,
      String sdl,
      WriteRandom random,
      @Nullable Signer signer,
      InstantSource clock,
      @Nullable Protection protection) {
    this.store = store;
    this.settings =
        new WriteSettings(
            new BlockFactory(signer, IdleCoreExecutor.NONE),
            new DocumentIndexes(new IndexKeys(null), new OrderLimits(256, 1, 100_000, 64)),
            random,
            protection == null
                ? AccessControl.OPEN
                : new LocalAccessControl(
                    true, protection.publicDocuments(), clock, new PolicyText()),
            clock);
    this.database = StoreDatabase.open(store, DatabaseOptions.of(Durability.OS, settings), events);
    if (!hasCollections()) {
      addSchema(protection == null ? sdl : sdl.replace("POLICY", add(protection)));
    }
  }

  private String add(Protection protection) {
    try (Transaction transaction = database.begin(false)) {
      String id = transaction.access().addPolicy(protection.author(), protection.text());
      transaction.commit();
      return id;
    }
  }

  private boolean hasCollections() {
    try (Transaction transaction = database.begin(true)) {
      return !transaction.catalog().active().isEmpty();
    }
  }

  public StoreDatabase storeDatabase() {
    return database;
  }

  public Database database() {
    return database;
  }

  /** Returns the events of the database across restarts. */
  public EventBus events() {
    return events;
  }

  public KeyValueStore store() {
    return store;
  }

  /** Restarts the database like after a kill: unsaved data are lost. */
  public void restart() {
    database = StoreDatabase.open(store, DatabaseOptions.of(Durability.OS, settings), events);
  }

  /** Restarts the database with other limits of transactions. */
  public void restart(TransactionLimits limits) {
    database =
        StoreDatabase.open(
            store, DatabaseOptions.of(Durability.OS, settings).withLimits(limits), events);
  }

  public DocId create(String collection, String json, EncryptionChoice encryption) {
    return create(Principal.ANONYMOUS, collection, json, encryption);
  }

  public DocId create(
      Principal principal, String collection, String json, EncryptionChoice encryption) {
    try (Transaction transaction = database.begin(false)) {
      CollectionVersion version = version(transaction, collection);
      DocId docId = transaction.writer(principal).create(version, parse(version, json), encryption);
      transaction.commit();
      return docId;
    }
  }

  public void update(String collection, DocId docId, String json) {
    update(Principal.ANONYMOUS, collection, docId, json);
  }

  public void update(Principal principal, String collection, DocId docId, String json) {
    try (Transaction transaction = database.begin(false)) {
      CollectionVersion version = version(transaction, collection);
      transaction.writer(principal).update(version, docId, parse(version, json));
      transaction.commit();
    }
  }

  /** Runs a GraphQL mutation. */
  public void execute(String mutation) {
    var executor =
        new GraphqlExecutor(
            new GraphqlParser(), Dialect.newRequestRunner(QueryLimits.DEFAULT, ViewQueries.NONE));
    try (Transaction transaction = database.begin(false)) {
      var request = new GraphqlRequest(mutation, "", Map.of());
      executor.run(request, transaction, Principal.ANONYMOUS, Runnable::run, new JsonWriter());
      transaction.commit();
    }
  }

  /** Grants an actor a relation to a document. */
  public void relate(
      Principal principal, String collection, DocumentAccess.Relationship relationship) {
    try (Transaction transaction = database.begin(false)) {
      transaction
          .access()
          .addRelationship(principal, version(transaction, collection), relationship);
      transaction.commit();
    }
  }

  public void delete(String collection, DocId docId) {
    try (Transaction transaction = database.begin(false)) {
      transaction.writer(Principal.ANONYMOUS).delete(version(transaction, collection), docId);
      transaction.commit();
    }
  }

  public void addSchema(String sdl) {
    try (Transaction transaction = database.begin(false)) {
      new CollectionEditor().add(transaction, sdl);
      transaction.commit();
    }
  }

  static CollectionVersion version(Transaction transaction, String collection) {
    return transaction.catalog().activeByName(collection).orElseThrow();
  }

  public static Map<String, Value> parse(CollectionVersion version, String json) {
    return DocumentJson.parse(
        json,
        name -> {
          int number = StoredFields.number(version, name);
          return number < 0 ? null : kind(version, number);
        });
  }

  private static FieldKind kind(CollectionVersion version, int number) {
    return version.fields().get(number).kind() instanceof SchemaFieldKind.Scalar scalar
        ? scalar.kind()
        : FieldKind.ID;
  }

  public MergeOutcome merge(String collection, Cid cid, Map<Cid, Bytes> fetched) {
    try (Transaction transaction = database.begin(new Origin.Remote("peer"))) {
      MergeOutcome outcome =
          transaction
              .merger()
              .merge(
                  version(transaction, collection),
                  cid,
                  fetched,
                  100_000,
                  AcceptedHistory.RECOVERED);
      transaction.commit();
      return outcome;
    }
  }

  void keepKey(Bytes encryptionBlock) {
    try (Transaction transaction = database.begin(Origin.LOCAL)) {
      transaction.merger().keepKey(encryptionBlock);
      transaction.commit();
    }
  }

  /** Returns a block, or {@code null} if the database does not have it. */
  public @Nullable Bytes raw(Cid cid) {
    try (Transaction transaction = database.begin(true)) {
      return transaction.commits().raw(cid);
    }
  }

  /** Returns every block that can be reached from the commit, including signatures. */
  public Map<Cid, Bytes> below(Cid tip) {
    Map<Cid, Bytes> blocks = new HashMap<>();
    Deque<Cid> open = new ArrayDeque<>(List.of(tip));
    try (Transaction transaction = database.begin(true)) {
      while (!open.isEmpty()) {
        Cid cid = open.remove();
        Bytes raw = blocks.containsKey(cid) ? null : transaction.commits().raw(cid);
        if (raw != null) {
          blocks.put(cid, raw);
          if (BlockCodec.isCommit(raw.unsafeArray())) {
            open.addAll(links(BlockCodec.decode(raw.unsafeArray())));
          }
        }
      }
    }
    return blocks;
  }

  private static Set<Cid> links(Block block) {
    Set<Cid> links = new HashSet<>(block.heads());
    block.links().stream().map(DagLink::cid).forEach(links::add);
    if (block.signature() != null) {
      links.add(block.signature());
    }
    return links;
  }

  /** Returns the heads of all documents and of the collections' chains, with their collection. */
  public Map<Cid, String> tips() {
    Map<Cid, String> tips = new TreeMap<>();
    try (Transaction transaction = database.begin(true)) {
      for (CollectionVersion version : transaction.catalog().active()) {
        try (DocumentCursor documents =
            transaction.documents(Principal.NODE).scan(version, null, true)) {
          for (StoredDocument next = documents.next(); next != null; next = documents.next()) {
            transaction.commits().tip(version, next.docId()).orElseThrow().heads().stream()
                .forEach(head -> tips.put(head, version.name()));
          }
        }
        transaction
            .commits()
            .collectionHeads(version)
            .forEach(head -> tips.put(head, version.name()));
      }
    }
    return tips;
  }

  public String collectionId(String collection) {
    try (Transaction transaction = database.begin(true)) {
      return version(transaction, collection).collectionId();
    }
  }

  /** Returns every head in the format of the vectors: docID, kind, field, CID, height. */
  public Set<String> heads() {
    Set<String> heads = new TreeSet<>();
    try (Transaction transaction = database.begin(true)) {
      CommitReader commits = transaction.commits();
      commits
          .allHeads()
          .forEachRemaining(document -> {
            List<Cid> all = new ArrayList<>(document.composite());
            document.fields().forEach(field -> all.addAll(field.heads()));
            all.forEach(cid -> heads.add(describe(cid, commits.block(cid).orElseThrow())));
          });
      for (CollectionVersion version : transaction.catalog().active()) {
        commits
            .collectionHeads(version)
            .forEach(cid -> heads.add(describe(cid, commits.block(cid).orElseThrow())));
      }
    }
    return heads;
  }

  private static String describe(Cid cid, Block block) {
    Delta delta = block.delta();
    if (delta instanceof Delta.Lww lww) {
      return describe(lww.docId().text(), "lww", lww.fieldName(), cid.toString(), lww.priority());
    }
    if (delta instanceof Delta.Counter counter) {
      return describe(
          counter.docId().text(),
          "counter",
          counter.fieldName(),
          cid.toString(),
          counter.priority());
    }
    return delta instanceof Delta.Composite composite
        ? describe(composite.docId().text(), "composite", "", cid.toString(), delta.priority())
        : describe("", "collection", "", cid.toString(), delta.priority());
  }

  static String describe(String docId, String kind, String field, String cid, long height) {
    return String.join(" ", docId, kind, field, cid, Long.toString(height));
  }

  /** Returns all documents, including deleted ones, in the format of the vectors, by collection. */
  public Map<String, Set<JsonNode>> state() {
    Map<String, Set<JsonNode>> state = new TreeMap<>();
    try (Transaction transaction = database.begin(true)) {
      for (CollectionVersion version : transaction.catalog().active()) {
        Set<JsonNode> documents = new HashSet<>();
        try (DocumentCursor cursor =
            transaction.documents(Principal.NODE).scan(version, null, true)) {
          for (StoredDocument next = cursor.next(); next != null; next = cursor.next()) {
            documents.add(json(version, next));
          }
        }
        state.put(version.name(), documents);
      }
    }
    return state;
  }

  private static JsonNode json(CollectionVersion version, StoredDocument document) {
    var json = new JsonWriter();
    json.beginObject().name("_docID").string(document.docId().text());
    json.name("_deleted").bool(document.isDeleted());
    for (int i = 0; i < version.fields().size(); i++) {
      if (StoredFields.isStored(version.fields().get(i))
          && !version.fields().get(i).name().equals("_docID")) {
        json.name(version.fields().get(i).name());
        document.writeJson(i, kind(version, i), json);
      }
    }
    return parsed(json.endObject().toBytes());
  }

  /** Parses JSON so that equal texts give equal nodes, whatever their number types are. */
  static JsonNode parsed(byte[] json) {
    try {
      return JSON.readTree(json);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the log entries after {@code seq}. */
  public List<LogEntry> log(long seq) {
    List<LogEntry> log = new ArrayList<>();
    try (Transaction transaction = database.begin(true);
        LogReader.Entries entries = transaction.log().after(seq)) {
      for (LogEntry entry = entries.next(); entry != null; entry = entries.next()) {
        log.add(entry);
      }
    }
    return log;
  }

  LogImage image(long seq) {
    try (Transaction transaction = database.begin(true)) {
      return transaction.log().image(seq).orElseThrow();
    }
  }

  /** Writes a record as a sink does. */
  public DocId ingest(String collection, String key, String document) {
    var operation =
        new IngestOperation(
            IngestOperation.Kind.UPSERT,
            collection,
            0,
            new IngestOperation.ByKey(Bytes.utf8(key), false),
            Bytes.utf8(document),
            null);
    var partition = new SourcePartition("sink", "", collection + key + document, "", 0);
    return new Ingest(database(), () -> "", () -> Instant.EPOCH)
        .apply(
            new IngestBatch(partition, false, List.of(operation), OptionalLong.empty()),
            Principal.ANONYMOUS)
        .outcomes()
        .get(0)
        .docId();
  }
}
