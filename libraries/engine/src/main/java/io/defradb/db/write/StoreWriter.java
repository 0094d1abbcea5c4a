package io.defradb.db.write;

import io.defradb.acp.AccessControl;
import io.defradb.acp.CollectionRights;
import io.defradb.acp.DocumentAccess;
import io.defradb.acp.Principal;
import io.defradb.acp.field.FieldAccess;
import io.defradb.crdt.Counter;
import io.defradb.crdt.Delta;
import io.defradb.db.Catalog;
import io.defradb.db.DocumentWriter;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.StoredDocument;
import io.defradb.db.apply.ApplyContext;
import io.defradb.db.apply.CommitList;
import io.defradb.db.identity.DeclaredKey;
import io.defradb.db.identity.Generations;
import io.defradb.db.identity.KeyFinder;
import io.defradb.db.index.DocumentIndexes;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.keys.DocumentRecord;
import io.defradb.db.keys.RecordView;
import io.defradb.db.keys.StoredFields;
import io.defradb.db.local.LocalState;
import io.defradb.db.log.Origin;
import io.defradb.db.migrate.Migrations;
import io.defradb.db.overlay.Overlay;
import io.defradb.db.retention.marker.DocumentMarkers;
import io.defradb.db.retention.policy.RetentionRecords;
import io.defradb.db.secret.FieldKeys;
import io.defradb.document.DocId;
import io.defradb.document.DocIds;
import io.defradb.document.FieldKinds;
import io.defradb.document.Value;
import io.defradb.document.ValueCbor;
import io.defradb.embedding.Embedder;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Creates, updates and deletes documents in one transaction on the key-value store, recording each
 * change as a Merkle-CRDT commit. {@link KeyedWrites} and {@link SharedIncrementWrites} plan the
 * commits of business keys and shared increments, and pass them to {@link #insert} and {@code
 * update}, which check every change. Not thread-safe.
 */
public final class StoreWriter implements DocumentWriter {
  private final ApplyContext target;
  private final Overlay overlay;
  private final KeyFinder finder;
  private final WriteRandom random;
  private final Catalog catalog;
  private final DocumentAccess access;
  private final Principal principal;
  private final Migrations migrations;
  private final CommitList commits;
  private final DocumentChange.Tools tools;
  private final Embeddings embeddings;
  private final KeyedWrites keyed;
  private final LocalState local;
  private final Links links;
  private Links.Rejected rejectedLinks;
  private boolean sharesCounts;

  /** How much longer this writer waits for retention to free space. */
  private Duration patience = Duration.ofSeconds(10);

  /** The settings for writes, shared by all transactions of a database. */
  public record WriteSettings(
      BlockFactory blocks,
      DocumentIndexes indexes,
      WriteRandom random,
      AccessControl access,
      InstantSource clock,
      Embedder embedder) {
    /** Creates settings without a provider of embeddings. */
    public WriteSettings(
        BlockFactory blocks,
        DocumentIndexes indexes,
        WriteRandom random,
        AccessControl access,
        InstantSource clock) {
      this(blocks, indexes, random, access, clock, Embedder.NONE);
    }
  }

  public StoreWriter(
      ApplyContext target,
      KeyFinder finder,
      LocalState local,
      WriteSettings settings,
      DocumentAccess access,
      Principal principal,
      Migrations migrations,
      CollectionRights callerRights) {
    this.migrations = migrations;
    this.target = target;
    this.finder = finder;
    this.local = local;
    this.random = settings.random();
    this.overlay = target.overlay();
    this.catalog = target.catalog();
    this.access = access;
    this.principal = principal;
    this.commits = target.commits();
    this.embeddings = new Embeddings(settings.embedder(), overlay::waiting);
    var keys = new DeltaKeys(overlay, settings.random());
    this.tools =
        new DocumentChange.Tools(
            settings.blocks(),
            keys,
            new ChainKeys(target.blocks(), target.commits(), keys),
            finder.local(),
            random);
    this.links =
        new Links(
            target,
            finder,
            (type, docId) ->
                callerRights.mayRead(type.name())
                    && access.isAllowed(principal, DocumentAccess.Permission.READ, type, docId));
    this.rejectedLinks =
        target.origin() instanceof Origin.Ingest
            ? Links.Rejected.OTHER_TYPES
            : Links.Rejected.OTHER_TYPES_AND_DELETED;
    this.keyed = new KeyedWrites(this, target, finder, random, embeddings, migrations);
  }

  /**
   * Returns the style of an ordinary commit. It signs the first block of each field as the Go node
   * does, because the same mutation must result in the same CIDs on every node. Ingested records
   * get the commit's signature alone, which covers the field blocks by their CIDs ({@code
   * docs/decisions}, 0019). Mutations get the same after {@link BlockFactory#signWholeCommits}.
   *
   * <p>The first counts of a document have the Go node's nonce 0. If only the commit is signed, two
   * creations would share such a block, so it gets the nonce of an increment.
   */
  private CommitStyle style(CollectionVersion collection, boolean isCreate) {
    boolean signsFields = tools.blocks().signsFields() && !isIngest();
    boolean isNonceFixed =
        isCreate && (signsFields || sharesCounts || tools.blocks().did() == null);
    return new CommitStyle(
        collection.versionId(),
        true,
        signsFields,
        isNonceFixed
            ? height -> 0
            : height -> random.counterNonce(collection.collectionId(), height));
  }

  @Override
  public DocumentWriter forCopies() {
    rejectedLinks = Links.Rejected.NONE;
    return forImports();
  }

  @Override
  public DocumentWriter forImports() {
    sharesCounts = true;
    return this;
  }

  /** Returns whether the first counts that a caller states count once; see {@link #forImports}. */
  boolean sharesCounts() {
    return sharesCounts;
  }

  @Override
  public DocumentWriter forOfflineWrites() {
    rejectedLinks = Links.Rejected.OTHER_TYPES;
    return this;
  }

  KeyedCommits keyedCommits(CollectionVersion collection, EncryptionChoice encryption) {
    return new KeyedCommits(collection, catalog, random, encryption, !isIngest());
  }

  private boolean isIngest() {
    return target.origin() instanceof Origin.Ingest;
  }

  @Override
  public DocId create(
      CollectionVersion collection, Map<String, Value> stated, EncryptionChoice encryption) {
    Map<String, Value> given = links.resolve(collection, stated);
    if (collection.identity().hasKey()) {
      return keyed.create(collection, given, encryption);
    }
    Map<String, FieldInput.Written> fields =
        FieldInput.resolve(collection, withGenerated(collection, given), true);
    fields.putAll(vectors(collection, fields, name -> Value.NULL));
    Map<String, Value> values = collection.withoutSecrets(FieldInput.values(fields));
    DocId docId =
        new FormerIds(target, collection)
            .find(values) // rejected as a duplicate below
            .orElseGet(() -> DocIds.derive(values, kinds(fields), collection.collectionId()));
    insert(
        collection,
        docId,
        values,
        List.of(new NewCommit(fields, style(collection, true))),
        encryption,
        false);
    return docId;
  }

  @Override
  public void createWithId(
      CollectionVersion collection,
      DocId docId,
      Map<String, Value> values,
      EncryptionChoice encryption) {
    Map<String, FieldInput.Written> fields = FieldInput.resolve(collection, values, true);
    List<NewCommit> planned =
        new ArrayList<>(List.of(new NewCommit(fields, style(collection, true))));
    Map<String, FieldInput.Written> vectors = vectors(collection, fields, name -> Value.NULL);
    if (!vectors.isEmpty()) {
      planned.add(new NewCommit(vectors, style(collection, false)));
    }
    Map<String, Value> content = collection.withoutSecrets(values);
    boolean isDerived =
        docId.equals(DocIds.derive(content, kinds(fields), collection.collectionId()));
    DocId found = isDerived ? new FormerIds(target, collection).find(content).orElse(docId) : docId;
    insert(collection, found, content, planned, encryption, false);
  }

  @Override
  public DocId upsert(
      CollectionVersion collection,
      Map<String, Value> given,
      EncryptionChoice encryption,
      Function<StoredDocument, Map<String, Value>> changes) {
    return keyed.upsert(collection, links.resolve(collection, given), encryption, changes);
  }

  @Override
  public void createByKey(
      CollectionVersion collection,
      FreeKey key,
      Map<String, Value> values,
      Map<String, Value> increments,
      EncryptionChoice encryption) {
    keyed.createByKey(collection, key, values, increments, encryption);
  }

  /** Adds a random UUID for each generated field without a value. */
  Map<String, Value> withGenerated(CollectionVersion collection, Map<String, Value> given) {
    Map<String, Value> values = given;
    for (String name : collection.identity().generated()) {
      if (collection.indexOf(name) >= 0 && given.getOrDefault(name, Value.NULL).isNull()) {
        values = new LinkedHashMap<>(values);
        values.put(name, new Value.Text(random.uuid().toString()));
      }
    }
    return values;
  }

  private ProtectedWrites protection(CollectionVersion collection) {
    return new ProtectedWrites(
        collection,
        new FieldAccess(access, principal, tools.blocks().did()),
        new FieldKeys(finder.local(), catalog.shortId(collection.collectionId())),
        tools.chainKeys());
  }

  private static FieldKinds kinds(Map<String, FieldInput.Written> fields) {
    return name -> fields.containsKey(name) ? fields.get(name).kind() : null;
  }

  /**
   * Checks and stores the commits of a new document.
   *
   * @param content the values from which the DocID is derived
   * @param isKeyChecked see {@link DocumentChange#skipKeyCheck}
   */
  void insert(
      CollectionVersion collection,
      DocId docId,
      Map<String, Value> content,
      List<NewCommit> wanted,
      EncryptionChoice encryption,
      boolean isKeyChecked) {
    List<NewCommit> planned =
        collection.fieldPolicies().isEmpty()
            ? wanted
            : protection(collection).creation(content, wanted);
    Map<String, FieldInput.Written> fields = planned.get(0).fields();
    byte[] key = key(collection, docId);
    byte[] stored = overlay.get(ColumnFamilies.STATE, key);
    if (stored != null || isOwnerMissing(collection, docId)) {
      if (!isAllowed(collection, docId, DocumentAccess.Permission.READ)) {
        access.registerCreated(
            principal, collection, docId); // of another principal: throws the reason
      }
      throw stored == null
          ? DuplicateErrors.exists(ErrorCode.FORBIDDEN, docId)
          : DuplicateErrors.explain(
              collection, docId, fields.values(), stored, protection(collection));
    }
    requireWritable();
    requireOwnerKey(collection);
    target.markers().of(collection.collectionId(), docId).requireNew();
    patience = target.sizeLimits().awaitRoom(collection, patience);
    checkEncryption(collection, encryption);
    planned.forEach(it ->
        links.check(collection, docId, it.fields().values(), name -> Value.NULL, rejectedLinks));
    atomically(() -> {
      var change = new DocumentChange(tools, target, collection, docId, key, null, encryption);
      if (planned.size() > 1) {
        change.expectNext();
      }
      for (int i = 0; i < planned.size(); i++) {
        change = i == 0 ? change : change.next();
        change.commit(
            planned.get(i).fields().values(), Delta.Composite.ACTIVE, planned.get(i).style());
      }
      if (isKeyChecked) {
        change.skipKeyCheck();
      }
      change.store();
      Generations.note(finder.local(), content, kinds(fields), collection.collectionId());
      access.registerCreated(principal, collection, docId); // unowned documents are public
    });
  }

  private void requireOwnerKey(CollectionVersion collection) {
    if (collection.policy() != null && tools.blocks().lacksExpectedSigner()) {
      throw new DefraException(
          ErrorCode.FORBIDDEN,
          "the document would be public, because the database was opened without the signingKey with which it has joined its fleet",
          "Name",
          collection.name());
    }
  }

  /**
   * Returns whether an anonymous principal tries to create a document that has an owner. A document
   * of a removed collection keeps its owner, and only the owner can create it again.
   */
  private boolean isOwnerMissing(CollectionVersion collection, DocId docId) {
    return principal.isAnonymous()
        && !principal.isTrusted()
        && access.owner(collection, docId) != null;
  }

  private Map<String, FieldInput.Written> vectors(
      CollectionVersion collection,
      Map<String, FieldInput.Written> fields,
      Function<String, Value> before) {
    return collection.vectorEmbeddings().isEmpty()
        ? Map.of()
        : FieldInput.resolve(collection, embeddings.made(collection, fields, before), false);
  }

  private static Value value(CollectionVersion collection, RecordView record, String name) {
    int place = collection.indexOf(name);
    return place < 0
        ? Value.NULL
        : ValueCbor.decode(
            StoredFields.kind(collection.fields().get(place)),
            record.value(collection.fieldNumber(place)));
  }

  @Override
  public void update(CollectionVersion collection, DocId docId, Map<String, Value> changes) {
    update(collection, docId, links.resolve(collection, changes), (change, before) -> {});
  }

  @Override
  public void update(
      CollectionVersion collection,
      DocId docId,
      Map<String, Value> changes,
      EncryptionChoice encryption) {
    checkEncryption(collection, encryption);
    Map<String, Value> resolved = links.resolve(collection, changes);
    update(
        collection,
        docId,
        resolved,
        (change, before) -> {
          if (!encryption.isNone()) {
            change.requireEncrypted(
                FieldInput.resolve(collection, resolved, false).values(), encryption);
          }
        });
  }

  @Override
  public boolean updateOnce(
      CollectionVersion collection,
      FreeKey key,
      Map<String, Value> changes,
      Map<String, Value> increments,
      String recordId,
      Predicate<Cid> isApplied) {
    return new SharedIncrementWrites(this, tools.blocks())
        .updateOnce(collection, key, changes, increments, recordId, isApplied);
  }

  static void checkIncrement(
      CollectionVersion collection, DocId docId, RecordView before, FieldInput.Written field) {
    String name = field.field().name();
    try {
      Counter.checkIncrement(field.kind(), value(collection, before, name), field.value());
    } catch (DefraException rejected) {
      throw rejected.with("Field", name).with("DocID", docId);
    }
  }

  /**
   * Updates a document.
   *
   * @param first receives the stored record, and may apply other commits, which the new one follows
   */
  void update(
      CollectionVersion collection,
      DocId docId,
      Map<String, Value> changes,
      BiConsumer<DocumentChange, RecordView> first) {
    requireChangeable(collection);
    requireNotEvicted(collection, docId);
    patience = target.sizeLimits().awaitRoom(collection, patience);
    byte[] key = DocumentKey.of(catalog.shortId(collection.collectionId()), docId);
    byte[] stored = key == null ? null : overlay.get(ColumnFamilies.STATE, key);
    if (key == null
        || stored == null
        || !isAllowed(collection, docId, DocumentAccess.Permission.UPDATE)) {
      throw notFound();
    }
    DocumentRecord record = target.decode(docId, stored);
    if (record.isDeleted()) {
      throw notFound();
    }
    Map<String, FieldInput.Written> fields = FieldInput.resolve(collection, changes, false);
    if (!collection.fieldPolicies().isEmpty()) {
      protection(collection).checkUpdate(docId, fields.values(), record);
    }
    var before = new RecordView(stored);
    for (FieldInput.Written field : fields.values()) {
      String name = field.field().name();
      if (DeclaredKey.includes(collection, name)) {
        DeclaredKey.checkChange(collection, name, value(collection, before, name), field.value());
      } else if (field.crdt().isCounter()) {
        checkIncrement(collection, docId, before, field);
      }
    }
    fields.putAll(vectors(collection, fields, name -> value(collection, before, name)));
    links.check(
        collection, docId, fields.values(), name -> value(collection, before, name), rejectedLinks);
    atomically(() -> {
      var change =
          new DocumentChange(tools, target, collection, docId, key, record, EncryptionChoice.NONE);
      if (migrations.areFor(collection)) {
        // The document gets the current version: store the values that the lenses have shown.
        migrations.values(collection, docId, new RecordView(stored)).ifPresent(change::keepLocally);
      }
      first.accept(change, before);
      change.commit(fields.values(), Delta.Composite.ACTIVE, style(collection, false));
      change.store();
    });
  }

  @Override
  public void delete(CollectionVersion collection, DocId docId) {
    requireChangeable(collection);
    requireNotEvicted(collection, docId);
    byte[] key = DocumentKey.of(catalog.shortId(collection.collectionId()), docId);
    byte[] stored = key == null ? null : overlay.get(ColumnFamilies.STATE, key);
    if (key == null
        || stored == null
        || !isAllowed(collection, docId, DocumentAccess.Permission.DELETE)) {
      throw notFound();
    }
    DocumentRecord record = target.decode(docId, stored);
    if (record.isDeleted()) {
      throw new DefraException(
          ErrorCode.DOCUMENT_DELETED,
          "a document with the given ID has been deleted",
          "DocID",
          docId);
    }
    atomically(() -> {
      var change =
          new DocumentChange(tools, target, collection, docId, key, record, EncryptionChoice.NONE);
      change.commit(List.of(), Delta.Composite.DELETED, style(collection, false));
      change.store();
    });
  }

  @Override
  public void requireNotEvicted(CollectionVersion collection, DocId docId) {
    DocumentMarkers markers = target.markers().of(collection.collectionId(), docId);
    if (markers.eviction() != null
        && isAllowed(collection, docId, DocumentAccess.Permission.READ)) {
      markers.requireNotEvicted();
    }
    if (mayBeEvicted(collection, docId) && markers.eviction() == null && !markers.isErased()) {
      throw new DefraException(
          ErrorCode.DOCUMENT_EVICTED,
          "this node lacks the document, and no longer knows whether it has evicted it: bring it back with `p2p document sync`, or change it on a keeper",
          "DocID",
          docId,
          "Collection",
          collection.name());
    }
  }

  private boolean mayBeEvicted(CollectionVersion collection, DocId docId) {
    int shortId = catalog.shortId(collection.collectionId());
    byte[] key = DocumentKey.of(shortId, docId);
    return key != null
        && overlay.get(ColumnFamilies.STATE, key) == null
        && new RetentionRecords(local, shortId).hasLastingExpired();
  }

  /** Runs a change. If it fails, its entries and commits are removed. */
  private void atomically(Runnable change) {
    overlay.spillIfFull();
    int before = commits.size();
    try {
      tools.blocks().idleCores().busy(() -> overlay.atomically(change));
    } catch (RuntimeException | Error e) {
      commits.removeFrom(before);
      throw e;
    }
  }

  /**
   * Throws if the transaction is read-only. The error text depends on whether the collection has
   * indexes, as in the Go node.
   */
  private void requireChangeable(CollectionVersion collection) {
    collection.requireNoView();
    if (collection.indexes().isEmpty()) {
      requireWritable();
    } else {
      overlay.requireWritable();
    }
  }

  private void requireWritable() {
    try {
      overlay.requireWritable();
    } catch (DefraException readOnly) {
      throw new DefraException(readOnly.code(), "error writing block", readOnly);
    }
  }

  private boolean isAllowed(
      CollectionVersion collection, DocId docId, DocumentAccess.Permission permission) {
    boolean isAllowed = access.isAllowed(principal, permission, collection, docId);
    if (!isAllowed) {
      principal.rights().noteDenial(collection.name(), docId.text());
    }
    return isAllowed;
  }

  private static DefraException notFound() {
    return new DefraException(
        ErrorCode.DOCUMENT_NOT_FOUND, "document not found or not authorized to access");
  }

  private byte[] key(CollectionVersion collection, DocId docId) {
    byte[] key = DocumentKey.of(catalog.shortId(collection.collectionId()), docId);
    if (key == null) {
      throw new IllegalStateException("a derived DocID is canonical: " + docId);
    }
    return key;
  }

  private static void checkEncryption(CollectionVersion collection, EncryptionChoice encryption) {
    for (String field : encryption.fields()) {
      if (collection.field(field).isEmpty()) {
        throw new DefraException(
            ErrorCode.FIELD_NOT_FOUND, "the given field does not exist", "Name", field);
      }
      if (field.startsWith("_")) {
        throw new DefraException(
            ErrorCode.INVALID_ARGUMENT, "can not encrypt build-in field", "Name", field);
      }
      if (!collection.field(field).orElseThrow().isStored()) {
        throw new DefraException(
            ErrorCode.INVALID_ARGUMENT,
            "a relation has no value to encrypt: name the field with its key, which ends in _id",
            "Name",
            field);
      }
    }
  }
}
