package io.defradb.db.txn;

import io.defradb.acp.CollectionRights;
import io.defradb.acp.DocumentAccess;
import io.defradb.acp.DocumentRights;
import io.defradb.acp.LostReaders;
import io.defradb.acp.NodeAccess;
import io.defradb.acp.Principal;
import io.defradb.acp.RightsStore;
import io.defradb.acp.field.FieldAccess;
import io.defradb.db.BlockMerger;
import io.defradb.db.Catalog;
import io.defradb.db.CommitReader;
import io.defradb.db.DiscardListener;
import io.defradb.db.DocumentReader;
import io.defradb.db.DocumentWriter;
import io.defradb.db.ExternalAccess;
import io.defradb.db.ReadListener;
import io.defradb.db.Slices;
import io.defradb.db.StoredDocument;
import io.defradb.db.Transaction;
import io.defradb.db.UnloggedRights;
import io.defradb.db.ViewStamps;
import io.defradb.db.account.UndeliveredDocuments;
import io.defradb.db.apply.ApplyContext;
import io.defradb.db.apply.Commit;
import io.defradb.db.apply.CommitList;
import io.defradb.db.apply.DocumentApplier;
import io.defradb.db.catalog.CatalogState;
import io.defradb.db.catalog.TransactionCatalog;
import io.defradb.db.catalog.TypeHistory;
import io.defradb.db.feed.FormerReaders;
import io.defradb.db.feed.VersionSwitches;
import io.defradb.db.fetch.StoreCommits;
import io.defradb.db.fetch.StoreReader;
import io.defradb.db.identity.KeyFinder;
import io.defradb.db.index.IndexBuilder;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.OverlayLocalState;
import io.defradb.db.location.BlockFinder;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.db.log.Origin;
import io.defradb.db.log.RelationshipChange;
import io.defradb.db.merge.StoreMerger;
import io.defradb.db.migrate.Migrations;
import io.defradb.db.order.StoreSlices;
import io.defradb.db.overlay.Overlay;
import io.defradb.db.retention.marker.Markers;
import io.defradb.db.retention.policy.UniqueIndexRule;
import io.defradb.db.retention.removal.Removal;
import io.defradb.db.write.StoreWriter;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.lens.Lenses;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements a transaction of the document database: reads from a snapshot of the key-value store
 * and buffers writes until commit. {@link StoreDatabase} creates it. For one thread at a time.
 */
final class StoreTransaction implements Transaction {
  private final StoreDatabase database;
  private final long id;
  private final long began;
  private final long beganNanos = System.nanoTime();
  private final Overlay overlay;
  private final TransactionCatalog catalog;
  private final CatalogState firstCatalog;
  private final Origin origin;
  private final CommitList commits = new CommitList();
  private final SpilledCommits spilledCommits = new SpilledCommits();
  private final List<Runnable> afterCommit = new ArrayList<>();
  private final StoreCommits reader;
  private final LocalAccessStore accessStore;
  private final DocumentAccess access;
  private final ExternalAccess.@Nullable Session session;
  private final ApplyContext target;
  private @Nullable Slices slices;
  private @Nullable DiscardListener discardListener;
  private @Nullable RightsStore rights;
  private @Nullable TransactionReads reads;
  private @Nullable Removal removal;
  private long @Nullable [] written;
  private long counted;
  private boolean isUrgent;
  private boolean isRepeatable;
  private boolean isClosed;

  StoreTransaction(
      StoreDatabase database,
      long id,
      long began,
      Overlay overlay,
      BlockFinder blocks,
      CatalogState state,
      Origin origin) {
    this.database = database;
    this.id = id;
    this.began = began;
    this.overlay = overlay;
    this.origin = origin;
    this.firstCatalog = state;
    this.catalog =
        new TransactionCatalog(
            overlay,
            state,
            new IndexBuilder(database.settings().indexes()),
            database::nextGeneration,
            versionId -> noteSchema(versionId, LogEntry.Op.DELETE),
            collection -> UniqueIndexRule.require(this, collection),
            collection -> UniqueIndexRule.requireForKey(this, collection));
    this.reader =
        new StoreCommits(
            overlay, catalog, blocks, commits, database.blockCache(), database.lastSeq());
    this.accessStore = database.accessStore(overlay);
    ExternalAccess external = database.externalAccess();
    this.session = external == null ? null : external.within(this);
    this.access =
        session != null
            ? LoggedAccess.external(session)
            : new LoggedAccess(
                database.settings().access().within(accessStore),
                this::noteRelationship,
                accessStore::noteChange);
    this.target =
        new ApplyContext(
            overlay,
            catalog,
            catalog,
            blocks,
            database.settings().indexes(),
            database.settings().clock(),
            origin,
            commits,
            new Markers(overlay, catalog::shortId),
            database.sizeLimits(),
            null);
    overlay.onFull(() -> database.memory().spillIfNeeded(this));
  }

  @Override
  public long id() {
    return id;
  }

  @Override
  public List<DocId> undelivered(CollectionVersion collection, @Nullable List<DocId> docIds) {
    return findUndelivered(collection, it -> docIds == null ? it.all() : it.among(docIds));
  }

  @Override
  public List<DocId> lostByErasure(
      CollectionVersion collection, List<DocId> docIds, String peerId) {
    return findUndelivered(collection, it -> it.among(docIds, peerId));
  }

  private List<DocId> findUndelivered(
      CollectionVersion collection, Function<UndeliveredDocuments, List<DocId>> query) {
    try (Transaction snapshot = database.begin(true)) {
      if (snapshot.catalog().activeById(collection.collectionId()).isEmpty()) {
        return List.of();
      }
      return query.apply(
          new UndeliveredDocuments(snapshot, collection, database.deliveryProgress()));
    }
  }

  /** Returns the number of the last commit that it sees. */
  long began() {
    return began;
  }

  long beganNanos() {
    return beganNanos;
  }

  @Override
  public boolean isReadOnly() {
    return overlay.isReadOnly();
  }

  @Override
  public void onRead(@Nullable Runnable check) {
    overlay.onRead(check);
  }

  @Override
  public void onWait(@Nullable Runnable action) {
    overlay.onWait(action);
  }

  @Override
  public void waiting() {
    overlay.waiting();
  }

  @Override
  public Slices slices() {
    if (slices == null) {
      slices = new StoreSlices(this, overlay, database.orders(), migrations()::areFor);
    }
    return slices;
  }

  @Override
  public void onDiscard(@Nullable DiscardListener listener) {
    discardListener = listener;
  }

  @Override
  public void noteDiscarded(long rows, Supplier<List<String>> missingIndexes) {
    if (discardListener != null) {
      discardListener.discarded(rows, missingIndexes);
    }
  }

  @Override
  public void check() {
    overlay.check();
  }

  @Override
  public Catalog catalog() {
    return catalog;
  }

  @Override
  public void noteMissed(CollectionVersion collection, DocId docId) {
    note(found -> found.addMissed(collection, docId));
  }

  @Override
  public void noteAbsent(CollectionVersion collection, Map<String, Value> values) {
    AbsenceMarks.note(overlay, collection, values);
  }

  @Override
  public void noteRead(StoredDocument document) {
    note(found -> found.add(document));
  }

  private void note(Consumer<TransactionReads> read) {
    if (commitCount() > 0) {
      return; // the log has the documents that a mutation returns
    }
    if (reads == null) {
      ReadListener listener = database.readListener();
      if (listener == null || !listener.isListening()) {
        return;
      }
      reads = new TransactionReads(listener, catalog);
    }
    read.accept(reads);
  }

  TransactionCatalog ownCatalog() {
    return catalog;
  }

  Overlay overlay() {
    return overlay;
  }

  /** Returns the sorted fingerprints of the written keys. Call it only after the last write. */
  long[] written() {
    if (written == null) {
      written = overlay.written(EncodedTransaction.CHECKED);
      Arrays.sort(written);
    }
    return written;
  }

  CommitList ownCommits() {
    return commits;
  }

  SpilledCommits spilledCommits() {
    return spilledCommits;
  }

  /** Lets this transaction remove documents and history. */
  Removal beginRemoval() {
    removal = new Removal(this, target);
    return removal;
  }

  @Override
  public void markUrgent() {
    isUrgent = true;
  }

  @Override
  public void markRepeatable() {
    isRepeatable = true;
  }

  /** Returns whether this node or a peer repeats the transaction if a power failure takes it. */
  boolean isRepeatable() {
    return isRepeatable || target.origin() instanceof Origin.Remote;
  }

  boolean isUrgent() {
    return isUrgent;
  }

  boolean isRemoval() {
    return removal != null;
  }

  BlockFinder blocks() {
    return target.blocks();
  }

  @Override
  public Markers markers() {
    return target.markers();
  }

  /**
   * Sets the bytes with which the database counts this transaction, and returns the previous value.
   */
  long setCounted(long bytes) {
    long before = counted;
    counted = bytes;
    return before;
  }

  @Override
  public void checkCapacity(long changes) {
    database.memory().requireCapacity(this, changes);
  }

  @Override
  public long commitCount() {
    return spilledCommits.count() + commits.size();
  }

  @Override
  public void limitMemory() {
    overlay.spillIfFull();
  }

  @Override
  public DocumentReader documents(Principal principal) {
    var documents =
        new StoreReader(
            overlay,
            catalog,
            database.settings().indexes(),
            access,
            principal,
            reader,
            migrations(),
            this,
            database.settings().blocks().idleCores());
    return principal.hasRoles() ? new RoleCheckedReader(documents, principal.rights()) : documents;
  }

  @Override
  public FieldAccess fields(Principal principal) {
    return new FieldAccess(access, principal, database.settings().blocks().did());
  }

  @Override
  public Lenses lenses() {
    return database.lenses();
  }

  private Migrations migrations() {
    return new Migrations(catalog::state, database.lenses());
  }

  @Override
  public DocumentWriter writer(Principal principal) {
    // The checks of keys and relations must also see collections that the roles do not include.
    Principal unrestricted = principal.with(CollectionRights.ALL);
    var writer =
        new StoreWriter(
            principal.isAnonymous() ? target : target.withUser(principal.did()),
            new KeyFinder(documents(unrestricted), local()),
            local(),
            database.settings(),
            access,
            principal.with(new RoleCheckedWriter.Unchecked(principal.rights())),
            migrations(),
            principal.rights());
    return principal.hasRoles() ? new RoleCheckedWriter(writer, principal.rights()) : writer;
  }

  @Override
  public BlockMerger merger() {
    return new StoreMerger(
        target, reader, local(), database.signatures(), database.commitDecoder());
  }

  @Override
  public CommitReader commits() {
    return reader;
  }

  /** Writes to the log that a collection version changed or its collection was removed. */
  void noteSchema(String versionId, LogEntry.Op op) {
    var entry =
        LogEntry.of(
            LogEntry.Kind.SCHEMA,
            op,
            null,
            versionId,
            database.settings().clock().instant(),
            origin);
    if (op == LogEntry.Op.UPDATE) {
      catalog
          .anyByVersionId(versionId)
          .ifPresent(
              version -> new TypeHistory(local()).add(entry, firstCatalog, version.collectionId()));
    }
    commits.add(Commit.ofEntry(entry));
  }

  /** Counts the switches of active versions and of migrations in this transaction. */
  void noteVersionSwitches() {
    Set<String> changed = new HashSet<>();
    for (String versionId : catalog.changedVersions()) {
      catalog.anyByVersionId(versionId).ifPresent(version -> changed.add(version.collectionId()));
    }
    for (CollectionVersion active : catalog.active()) {
      String id = active.collectionId();
      if (changed.contains(id) && firstCatalog.shortIds().containsKey(id)) {
        VersionSwitches.note(
            local(), firstCatalog.versionsOf(id), catalog.state().versionsOf(id), active);
      }
    }
  }

  /** Logs a change. A revocation without effect is logged if other nodes must learn of it. */
  private void noteRelationship(
      CollectionVersion collection, DocumentAccess.Relationship relationship, boolean isChanged) {
    var docId = new DocId(relationship.docId());
    if (isChanged) {
      String actor = relationship.actor().isEmpty() ? "*" : relationship.actor();
      var key = new DocumentRights.Key(relationship.relation(), actor);
      noteChange(collection, docId, actor, rights().lostBy(collection, docId, key));
    } else if (rights().isShared()) {
      logAccess(collection, docId, null);
    }
  }

  private void noteChange(CollectionVersion version, DocId docId, String actor, LostReaders lost) {
    // A document that this transaction adds has had no readers.
    LostReaders former =
        reader.wasStored(version, docId) || isEvicted(version, docId) ? lost : LostReaders.NONE;
    if (reader.wasStored(version, docId) || reader.tip(version, docId).isEmpty()) {
      invalidateViews(version, docId, actor, lost);
    }
    var change = new RelationshipChange(List.of(actor), former.actors(), former.exceptions());
    if (!former.actors().isEmpty()) {
      new FormerReaders(this, version).add(docId, change);
    }
    logAccess(version, docId, change);
  }

  private void noteReceivedRights(
      CollectionVersion collection, DocId docId, boolean isOwnerReplaced, LostReaders lost) {
    CommitReader.Tip tip = reader.tip(collection, docId).orElse(null);
    if (tip == null) {
      if (isEvicted(collection, docId)) {
        invalidateViews(collection, docId, "*", lost);
      }
      noteUnlogged(collection, docId);
      return;
    }
    accessStore.noteChange();
    // Received rights can be the first that this node has, and so count as a grant to everyone.
    noteChange(collection, docId, "*", lost);
    if (isOwnerReplaced) {
      Cid head = tip.heads().getFirst();
      DocumentApplier.logAgain(target, collection, docId, head, reader.block(head).orElseThrow());
    }
  }

  @Override
  public void noteAccess(CollectionVersion collection, DocId docId, LostReaders lost) {
    noteChange(collection, docId, "*", lost);
  }

  private void logAccess(
      CollectionVersion collection, DocId docId, @Nullable RelationshipChange change) {
    reader
        .tip(collection, docId) // a document can be registered without being stored on this node
        .map(tip ->
            LogEntry.ofAccess(
                docId,
                collection.versionId(),
                tip.height(),
                tip.heads(),
                database.settings().clock().instant(),
                origin,
                change))
        .ifPresentOrElse(
            entry -> commits.add(Commit.ofEntry(entry)), () -> noteUnlogged(collection, docId));
  }

  private boolean isEvicted(CollectionVersion collection, DocId docId) {
    return markers().of(collection.collectionId(), docId).eviction() != null;
  }

  /** Lets peers learn of changed rights of a document that is evicted, or otherwise not stored. */
  private void noteUnlogged(CollectionVersion collection, DocId docId) {
    Instant now = database.settings().clock().instant();
    if (isEvicted(collection, docId)) {
      new UnloggedRights(this).add(collection, docId, now);
    } else {
      new UnloggedRights(this).addIfRevoked(collection, docId, now);
    }
  }

  @Override
  public Optional<ViewStamps> viewStamps() {
    return Optional.of(
        new ViewStamps(
            accessStore, new SnapshotAccessStore(local()), catalog, database.settings().clock()));
  }

  /** Withdraws the rows of views if a document, or possibly a field, is no longer public. */
  private void invalidateViews(
      CollectionVersion collection, DocId docId, String actor, LostReaders lost) {
    if (viewStamps().orElseThrow().noteBans(this, collection, docId)) {
      accessStore.noteChange();
    }
    if (lost.actors().contains("*")
        || (actor.equals("*") && !collection.fieldPolicies().isEmpty())) {
      accessStore.noteChange();
      viewStamps().orElseThrow().invalidate(collection);
    }
  }

  @Override
  public void stampEnd() {
    commits.stampLast(database.settings().clock().instant());
  }

  @Override
  public DocumentAccess access() {
    return access;
  }

  @Override
  public RightsStore rights() {
    if (rights == null) {
      rights =
          database
              .settings()
              .access()
              .rights(new SnapshotAccessStore(local()), this::noteReceivedRights);
    }
    return rights;
  }

  @Override
  public NodeAccess nodeAccess() {
    return new NodeAccess(accessStore, database.settings().clock());
  }

  @Override
  public LocalState local() {
    return new OverlayLocalState(overlay);
  }

  @Override
  public LogReader log() {
    return blocks().log();
  }

  @Override
  public void noteLostStates(String collectionId) {
    afterCommit(() -> database.settings().random().endRun(collectionId));
  }

  @Override
  public void afterCommit(Runnable action) {
    afterCommit.add(action);
  }

  @Override
  public void commit() {
    if (isClosed) {
      throw new IllegalStateException("the transaction is closed");
    }
    if (overlay.hasWrites() || !commits.isEmpty()) {
      if (session != null) {
        session.beforeCommit();
      }
      database.commit(this);
      accessStore.publish();
    }
    close();
    afterCommit.forEach(Runnable::run);
  }

  @Override
  public void close() {
    if (!isClosed) {
      isClosed = true;
      try (accessStore) {
        overlay.close();
      } finally {
        database.ended(this);
      }
      if (reads != null) {
        reads.report();
      }
    }
  }
}
