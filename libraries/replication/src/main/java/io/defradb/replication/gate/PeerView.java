package io.defradb.replication.gate;

import io.defradb.acp.DocumentAccess.Permission;
import io.defradb.acp.NodeAccess;
import io.defradb.acp.Principal;
import io.defradb.crdt.Delta;
import io.defradb.dag.BlockCodec;
import io.defradb.dag.EncryptionBlock;
import io.defradb.db.Catalog;
import io.defradb.db.CommitAccess;
import io.defradb.db.CommitReader;
import io.defradb.db.Slice;
import io.defradb.db.Transaction;
import io.defradb.db.account.OwnCommits;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.Origin;
import io.defradb.ddl.SchemaOffer;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.DocumentSources;
import io.defradb.replication.LoggedCollection;
import io.defradb.replication.Sharing;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.replication.gate.digest.HeadSelection;
import io.defradb.replication.gate.scope.Scope;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides what one peer may see of one snapshot, for every protocol and every push. A peer may read
 * a document that is within its {@link #scope}, if it also passes the collection's policy. It
 * passes if it enforces the policies itself, if the document is entrusted to it, or if its identity
 * may read the document. Nothing of an unknown collection passes. While no collection has a policy,
 * only the scope is checked. Not thread-safe.
 */
public abstract sealed class PeerView permits OpenView, FleetView {

  final Transaction transaction;
  final PeerId peer;
  final PeerRules rules;
  final Views views;
  private final @Nullable Principal identity;
  private @Nullable PushedDocuments pushed;
  private boolean lacksIdentity;

  /**
   * Names the peer and the snapshot of a view. {@code identity} is null if it was not requested.
   */
  public record Subject(
      Views views, Transaction transaction, PeerId peer, @Nullable Principal identity) {}

  PeerView(Subject subject, PeerRules rules) {
    this.transaction = subject.transaction;
    this.peer = subject.peer;
    this.views = subject.views;
    this.identity = subject.identity;
    this.rules = rules;
  }

  /** Returns the unchecked snapshot, for the readers of the gate. No server may call this. */
  public Transaction transaction() {
    return transaction;
  }

  public PeerId peer() {
    return peer;
  }

  /** Returns the peer's identity; anonymous if it was not requested. */
  public Principal identity() {
    return identity == null ? Principal.ANONYMOUS : identity;
  }

  /** Returns what this node's replicator pushes to the peer. */
  public PushedDocuments pushed() {
    if (pushed == null) {
      pushed = views.replicators.apply(transaction, peer);
    }
    return pushed;
  }

  /** Returns the part of a collection that the peer may obtain, apart from its policy. */
  public abstract Scope scope(String collectionId);

  /**
   * Returns whether the scope is certain only after the peer has been admitted and has responded.
   */
  public abstract boolean needsContact();

  /** Returns whether the peer may compare its heads of a collection with those of this node. */
  public abstract boolean mayCompare(CollectionVersion collection);

  /** Returns the documents that this node's replicator offers in a comparison. */
  public abstract Scope offered(CollectionVersion collection);

  /** Returns the decisions on the rights and protected fields of a collection. */
  public abstract PeerRights rights(CollectionVersion collection);

  /** Returns whether the peer gets the erasure orders, which name their documents. */
  public boolean getsOrders() {
    return true;
  }

  /** Returns whether the peer collects the receipts of erasure orders. */
  public abstract boolean collectsReceipts();

  /** Returns whether the peer may order the erasure of a document of a collection. */
  public abstract Predicate<DocId> mayErase(String collectionId);

  /** Returns whether the peer may oblige this node to keep a document that it may know of. */
  public abstract boolean mayRelyOn(String collectionId, DocId docId, List<Cid> heads);

  /** Returns whether the peer may fetch a commit because a device that it replaces has made it. */
  public boolean inherits(LogEntry entry) {
    return false;
  }

  /** Returns whether the scope lets the peer obtain a stored block. */
  abstract boolean isInScope(Cid block);

  /**
   * Returns whether the peer may write a document, which it may then know of without reading it.
   */
  abstract boolean mayWrite(CollectionVersion collection, DocId docId);

  /** Returns an active collection if it is exchanged with the peer in any direction. */
  public Optional<CollectionVersion> collection(String collectionId) {
    return transaction.catalog().activeById(collectionId).filter(this::isExchanged);
  }

  /** Returns the types that the peer asks for. */
  public SchemaOffer types(List<String> names) {
    requireReaderOfTypes(names);
    return SchemaOffer.select(transaction.catalog().all(), names, this::isExchanged);
  }

  /** Under node access control, the peer needs any role. */
  void requireReaderOfTypes(List<String> names) {
    try {
      transaction.nodeAccess().require(identity(), NodeAccess.Permission.FEED_CONSUME);
    } catch (DefraException denied) {
      throw denied.with(
          "Remedy",
          "the peer has node access control: make this node's identity a connector there, or pull"
              + " from the peer's URL. For a browser, an administrator of the node runs: "
              + AdmittedPeers.command(peer, new TreeSet<>(names)));
    }
  }

  /** Returns the slices that contain the documents which are in all of some scopes. */
  public List<Slice> slices(CollectionVersion collection, List<Scope> scopes) {
    Map<String, List<Value>> required = new TreeMap<>();
    scopes.forEach(scope -> scope.required().forEach(required::putIfAbsent));
    return scopes.stream().anyMatch(Scope.EMPTY::equals)
        ? List.of()
        : List.of(new Slice.Partition(collection, required, peer.toString()));
  }

  /**
   * Returns the slices with the commits that the peer has delivered or signed, or inherits.
   *
   * @param needsSigned whether the identity of a peer outside a fleet must be known for that
   */
  public List<Slice> contributions(boolean needsSigned) {
    lacksIdentity |= needsSigned && identity == null && rules.members().memberDid(peer).isEmpty();
    Stream<String> inherited =
        rules.members().predecessors(peer).stream()
            .flatMap(it -> Stream.of(it.peer().toString(), it.did()));
    return Stream.concat(
            Stream.of(
                peer.toString(), identity().did(), rules.members().memberDid(peer).orElse("")),
            inherited)
        .filter(id -> !id.isEmpty())
        .distinct()
        .<Slice>map(Slice.Sender::new)
        .toList();
  }

  /** Returns the scope of a filter that the peer has sent. Throws if it does not fit. */
  public Scope requested(CollectionVersion collection, String filter) {
    return views.scopes().require(transaction, collection, filter);
  }

  /** Returns the filter of the documents that are listed to the peer; empty if none are. */
  public Optional<String> sentFilter(CollectionVersion collection) {
    return rules.sharing().sentFilter(peer, collection);
  }

  /** Returns whether the commits that the peer delivers are applied. */
  public boolean receives(CollectionVersion collection) {
    return rules.admission().receives(peer, collection);
  }

  /**
   * Returns whether a document may be pushed, or the commits of the collection itself if {@code
   * docId} is null. These name all its documents.
   *
   * @param isTrusted whether a trusted replicator has selected it
   */
  public boolean mayPush(String collectionId, @Nullable DocId docId, boolean isTrusted) {
    Scope scope = scope(collectionId);
    return (docId == null ? scope.isWhole() : scope.lastSharedSeq(docId) > 0)
        && (ignoresPolicies()
            || anyVersion(collectionId)
                .filter(it -> isTrusted || passesPolicy(it, docId))
                .isPresent());
  }

  /**
   * Returns whether no policy limits the peer, because there is none or it enforces them itself.
   */
  public boolean ignoresPolicies() {
    return !views.hasPolicies(transaction) || sharesRights();
  }

  /** Returns whether the policy of a collection, if any, lets the peer read all its documents. */
  public boolean passesPolicy(CollectionVersion collection) {
    return passesPolicy(collection, null);
  }

  /** Returns whether a document is within the peer's scope, or was within it. */
  public boolean isShared(DocId docId) {
    return scope(transaction.commits().collectionOf(docId).orElse("")).lastSharedSeq(docId) > 0;
  }

  /** Returns the blocks that the peer may see, like {@link Gate#read}. */
  List<Optional<Bytes>> blocks(List<Cid> cids, int bytesMax) {
    List<Optional<Bytes>> blocks = new ArrayList<>();
    boolean isUnchecked = ignoresPolicies();
    int bytes = 0;
    for (Cid cid : cids) {
      Bytes block = transaction.commits().raw(cid);
      boolean isVisible = block != null && isInScope(cid) && (isUnchecked || passesPolicy(block));
      blocks.add(Optional.ofNullable(isVisible ? block : null));
      bytes += block != null && isVisible ? block.length() : 0;
      if (bytes >= bytesMax || lacksIdentity) {
        break;
      }
    }
    return blocks;
  }

  /** Returns the newest commits of a document that the peer may see; none if it is hidden. */
  public List<Cid> heads(DocId docId) {
    return transaction
        .commits()
        .heads(docId)
        .filter(found -> !found.composite().isEmpty())
        .map(found -> {
          List<Cid> shared = scope(found.collectionId()).sharedHeads(docId, found.composite());
          return !shared.isEmpty() && mayName(found.collectionId(), docId)
              ? shared
              : List.<Cid>of();
        })
        .orElse(List.of());
  }

  /**
   * Returns whether a document may be named to the peer, apart from the scope. It is checked
   * against every policy, because a peer may have assigned its commits to another collection.
   */
  public boolean mayName(String collectionId, DocId docId) {
    return anyVersion(collectionId).filter(it -> mayNameDocumentsOf(it, docId)).isPresent()
        && (ignoresPolicies()
            || isEntrusted(collectionId, docId)
            || allows(it -> new CommitAccess(transaction, it).isVisible(docId)));
  }

  /**
   * Selects the documents of a collection that lists name to the peer, apart from the scope.
   *
   * @param isPushed whether this node pushes them. Otherwise a document without an owner is not
   *     listed, because it can be protected where it comes from
   */
  public HeadSelection listing(CollectionVersion collection, boolean isPushed) {
    if (passesPolicy(collection)) {
      return HeadSelection.all(collection);
    }
    String id = collection.collectionId();
    boolean isSource = DocumentSources.containsAny(transaction.local(), peer, id);
    // The sums of a selection are cached, so it must not depend on the progress of a filter.
    boolean isTrusted = pushed().isTrusted() && pushed().filter(id).equals(Sharing.UNFILTERED);
    Predicate<DocId> isEntrusted =
        docId -> (isTrusted && pushed().contains(id, docId)) || (isSource && isSource(id, docId));
    return new HeadSelection(
        collection,
        (isSource || pushed().isTrusted() ? peer.toString() : "") + " " + identity().did(),
        docId ->
            !docId.equals(ChainHeads.COLLECTION)
                && (isReader(collection, docId) || isEntrusted.test(docId)),
        docId ->
            isPushed
                || transaction.access().owner(collection, docId) != null
                || isEntrusted.test(docId));
  }

  /**
   * Returns whether the peer may learn that this node has a commit of a collection, and since when.
   */
  public boolean mayKnow(CollectionVersion collection, LogEntry entry) {
    DocId docId = entry.docId();
    Scope scope = scope(collection.collectionId());
    return LoggedCollection.id(transaction, entry).equals(collection.collectionId())
        && (hasDelivered(entry)
            || ((docId == null
                    ? scope.isWhole()
                    : entry.seq() <= scope.lastSharedSeq(docId)
                        || mayWrite(collection, docId)
                        || hasSigned(entry))
                && passesPolicy(collection, docId)));
  }

  /**
   * Returns whether the peer may learn that this node has had commits of a document that it has
   * removed. No filter can be tested without the values, so the peer must name these commits.
   */
  public boolean mayKnowRemoved(CollectionVersion collection, DocId docId) {
    return passesPolicy(collection, docId);
  }

  /**
   * Returns whether the peer may learn that a commit has arrived which is its own, or which it may
   * push.
   */
  public boolean mayCheckDelivery(LogEntry entry) {
    return LoggedCollection.active(transaction, entry)
        .filter(it -> it.policy() == null || sharesRights())
        .filter(it -> (isExchanged(it) && receives(it)) || hasContributed(entry))
        .isPresent();
  }

  /**
   * Returns whether the peer may learn that this node has a commit which the peer names, although
   * it may no longer read the document. Nobody can guess the CID of a signed commit.
   */
  public boolean mayConfirm(CollectionVersion collection, LogEntry entry) {
    return sharesRights()
        && LoggedCollection.id(transaction, entry).equals(collection.collectionId())
        && (entry.signer() != null || wasReadable(collection, entry));
  }

  /**
   * Returns whether the peer may learn which blocks lie below a commit that it names. A member
   * keeps the cut documents of its earlier filters, and must still recognize their old commits.
   */
  public boolean mayKnowAncestors(CollectionVersion collection, LogEntry entry) {
    return mayKnow(collection, entry)
        || (mayConfirm(collection, entry)
            && wasReadable(collection, entry)
            && passesPolicy(collection, entry.docId()));
  }

  /** Returns whether a member may have received a commit under an earlier filter. */
  private boolean wasReadable(CollectionVersion collection, LogEntry entry) {
    DocId docId = entry.docId();
    return rules.members().grantedFilters(peer, collection.collectionId()).stream()
        .map(filter -> views.scopes().matching(transaction, collection, filter))
        .anyMatch(scope ->
            scope.isWhole() || (docId != null && entry.seq() <= scope.lastSharedSeq(docId)));
  }

  /**
   * Returns the encryption keys that the peer may obtain, in the order of {@code links}. Throws
   * BLOCK_NOT_FOUND if any key is missing, because another peer may have all of them.
   *
   * @param did the identity that the request states; it counts only if the peer proves it
   */
  public List<Bytes> keys(String did, List<Cid> links) {
    List<Bytes> keys = new ArrayList<>();
    for (Cid link : links) {
      Bytes key = transaction.merger().key(link);
      if (key == null) {
        throw new DefraException(ErrorCode.BLOCK_NOT_FOUND, "failed attempt to get encryption key");
      }
      if (mayDecrypt(did, EncryptionBlock.decode(key.unsafeArray()).docId())) {
        keys.add(key);
      }
    }
    return keys;
  }

  private boolean mayDecrypt(String did, DocId docId) {
    if (docId.text().isEmpty()) { // the key of a collection's own commits does not name it
      return transaction.catalog().active().stream()
          .filter(CollectionVersion::isBranchable)
          .allMatch(collection -> scope(collection.collectionId()).isWhole());
    }
    return (isShared(docId) || isSoleAuthor(docId))
        && (ignoresPolicies()
            || (transaction.commits().collectionOf(docId).isPresent()
                && allows(it ->
                    new CommitAccess(transaction, it.did().equals(did) ? it : Principal.ANONYMOUS)
                        .isVisible(docId))));
  }

  /**
   * Returns whether the peer is known to have contributed a document's whole history. It needs the
   * keys again after a restore, also if no flow sends the document to it.
   */
  private boolean isSoleAuthor(DocId docId) {
    CommitReader commits = transaction.commits();
    List<Cid> heads = commits.compositeHeads(docId).orElse(List.of());
    return !commits.isCut(docId)
        && heads.stream()
            .flatMap(head -> commits.entry(head).stream())
            .anyMatch(this::hasContributed)
        && new OwnCommits(commits).areAll(heads, this::mayFetchBack);
  }

  /** Returns the offers of all collections whose rights are sent to the peer, by collection ID. */
  public SortedMap<String, Offer> rightsOffers() {
    SortedMap<String, Offer> offers = new TreeMap<>();
    for (CollectionVersion collection : PeerRights.protectedCollections(transaction)) {
      rights(collection)
          .offerWithCopies()
          .ifPresent(offer -> offers.put(collection.collectionId(), offer));
    }
    return offers;
  }

  /** Returns the decisions on a collection that has field policies, given the ID of any version. */
  public Optional<PeerRights> fieldRights(String versionId) {
    return PeerRights.withFieldPolicies(transaction, versionId).map(this::rights);
  }

  /** Returns the end of the log and the generation of the catalog, which every peer may watch. */
  public Version version() {
    return new Version(transaction.log().newestSeq(), transaction.catalog().generation());
  }

  /** Identifies a state of the database. */
  public record Version(long seq, long generation) {}

  /** Returns whether something was denied only because the peer's identity is not known. */
  boolean lacksIdentity() {
    return lacksIdentity;
  }

  /** Returns whether this node is a hub of a fleet. */
  public boolean isOnHub() {
    return rules.members().isAuthority(PeerId.parse(views.self));
  }

  /** Returns whether the peer is a member of the fleet that enforces the policies itself. */
  public boolean sharesRights() {
    return rules.members().sharesRights(peer);
  }

  /** Returns whether the peer is a hub of this node's fleet. */
  public boolean isHub() {
    return rules.members().isHub(peer);
  }

  /** Returns whether the commit of a log entry has come from the peer. */
  public boolean hasDelivered(LogEntry entry) {
    return entry.origin() instanceof Origin.Remote remote
        && remote.peerId().equals(peer.toString());
  }

  /** Returns whether the peer has delivered or signed the commit of a log entry. */
  public boolean hasContributed(LogEntry entry) {
    return hasDelivered(entry) || hasSigned(entry);
  }

  /**
   * Returns whether the peer may fetch a commit back that it has contributed. The first commits of
   * a key have no signature, so every writer of the document may fetch them.
   */
  public boolean mayFetchBack(LogEntry entry) {
    DocId docId = entry.docId();
    return hasContributed(entry)
        || (docId != null
            && collection(LoggedCollection.id(transaction, entry))
                .filter(it -> it.identity().hasKey() && Inheritance.isShared(it, entry))
                .filter(it -> mayWrite(it, docId))
                .isPresent());
  }

  boolean hasSigned(LogEntry entry) {
    String signer = entry.signer();
    return signer != null && allows(it -> signer.equals(it.did()));
  }

  boolean isSource(String collectionId, DocId docId) {
    return DocumentSources.contains(transaction.local(), peer, collectionId, docId)
        && !isRevokedRelay(collectionId, docId);
  }

  /** Returns whether the peer has passed a document on as a reader, and may no longer read it. */
  boolean isRevokedRelay(String collectionId, DocId docId) {
    List<String> dids = DocumentSources.identities(transaction.local(), peer);
    CollectionVersion collection = transaction.catalog().activeById(collectionId).orElse(null);
    boolean isByEveryone =
        DocumentSources.isByEveryone(transaction.local(), peer, collectionId, docId);
    if ((dids.isEmpty() && !isByEveryone)
        || collection == null
        || collection.policy() == null
        || transaction.access().isExternal()) {
      return false;
    }
    Predicate<Principal> mayRead =
        it -> transaction.access().isAllowed(it, Permission.READ, collection, docId);
    Predicate<String> isLoss =
        actor ->
            actor.equals("*")
                ? isByEveryone
                    && !mayRead.test(Principal.ANONYMOUS)
                    && dids.stream().map(Principal::new).noneMatch(mayRead)
                : dids.contains(actor) && !mayRead.test(new Principal(actor));
    return transaction.rights().relationships(collection, docId).entrySet().stream()
            .anyMatch(it -> !it.getValue().isGranted() && isLoss.test(it.getKey().actor()))
        && !rights(collection).creator(docId).equals(peer.toString());
  }

  /** Returns whether a trusted replicator pushes a document to the peer, or it came from there. */
  boolean isEntrusted(String collectionId, @Nullable DocId docId) {
    return (pushed().isTrusted() && pushed().contains(collectionId, docId))
        || (docId != null && isSource(collectionId, docId));
  }

  boolean isReader(CollectionVersion collection, DocId docId) {
    return allows(it -> transaction.access().isAllowed(it, Permission.READ, collection, docId));
  }

  /** Returns whether the collection of a document lets it be named to the peer. */
  boolean mayNameDocumentsOf(CollectionVersion collection, DocId docId) {
    return isExchanged(collection);
  }

  private boolean isExchanged(CollectionVersion collection) {
    return receives(collection) || sentFilter(collection).isPresent();
  }

  private boolean passesPolicy(Bytes block) {
    if (!BlockCodec.isCommit(block.unsafeArray())) {
      return true; // a signature
    }
    Delta delta = BlockCodec.decode(block.unsafeArray()).delta();
    DocId docId = CommitAccess.docId(delta);
    return transaction
        .catalog()
        .byVersionId(delta.schemaVersionId())
        // The rights of a document whose blocks are only pending may not have arrived.
        .filter(it ->
            it.policy() == null
                || docId == null
                || transaction.commits().collectionOf(docId).isPresent())
        .filter(collection -> passesPolicy(collection, docId))
        .isPresent();
  }

  private boolean passesPolicy(CollectionVersion collection, @Nullable DocId docId) {
    return collection.policy() == null
        || sharesRights()
        || isEntrusted(collection.collectionId(), docId)
        || (docId != null && isReader(collection, docId));
  }

  private boolean allows(Predicate<Principal> test) {
    boolean isAllowed = test.test(identity());
    lacksIdentity |= !isAllowed && identity == null;
    return isAllowed;
  }

  Optional<CollectionVersion> anyVersion(String collectionId) {
    Catalog catalog = transaction.catalog();
    return catalog
        .activeById(collectionId)
        .or(() -> catalog.versionsOf(collectionId).stream().findFirst());
  }
}
