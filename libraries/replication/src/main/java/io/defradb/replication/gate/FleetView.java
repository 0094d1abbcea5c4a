package io.defradb.replication.gate;

import io.defradb.db.CommitReader;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.Origin;
import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.LoggedCollection;
import io.defradb.replication.gate.scope.Scope;
import io.defradb.schema.CollectionVersion;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The view of a peer in a fleet, whose scope is what its flows send to it. */
final class FleetView extends PeerView {
  /** Maximum number of commits of a document that are searched for one of the peer. */
  private static final int SEARCHED_MAX = 10_000;

  private final Map<String, Scope> scopes = new HashMap<>();
  private final Map<Chain, Long> lastShared = new HashMap<>();

  /** The commits of a document, or those of the collection itself if {@code docId} is null. */
  private record Chain(String collectionId, @Nullable DocId docId) {}

  private @Nullable Inheritance inheritance;

  FleetView(Subject subject, PeerRules rules) {
    super(subject, rules);
  }

  /** Returns the scope of the peer's filter. It is empty in an inactive collection. */
  @Override
  public Scope scope(String collectionId) {
    return scopes.computeIfAbsent(
        collectionId,
        id ->
            transaction
                .catalog()
                .activeById(id)
                .map(it -> matching(it, sentFilter(it)))
                .orElse(Scope.EMPTY));
  }

  @Override
  public boolean needsContact() {
    return true;
  }

  @Override
  public boolean mayCompare(CollectionVersion collection) {
    return collection(collection.collectionId()).isPresent();
  }

  @Override
  public Scope offered(CollectionVersion collection) {
    return matching(collection, Optional.of(pushed().filter(collection.collectionId())));
  }

  @Override
  public PeerRights rights(CollectionVersion collection) {
    return new FleetRights(this, collection);
  }

  @Override
  public boolean collectsReceipts() {
    return rules.members().isHub(peer);
  }

  @Override
  public Predicate<DocId> mayErase(String collectionId) {
    boolean isObeyed = rules.members().ordersErasures(peer);
    return docId -> isObeyed;
  }

  @Override
  public boolean mayRelyOn(String collectionId, DocId docId, List<Cid> heads) {
    return scope(collectionId).lastSharedSeq(docId) > 0
        || collection(collectionId).filter(it -> mayWrite(it, docId)).isPresent();
  }

  /**
   * Also serves the commits that the peer may fetch back or inherits, and to a hub all received
   * commits, which it may have lost. It serves no commit that is not applied.
   */
  @Override
  boolean isInScope(Cid block) {
    LogEntry entry = transaction.commits().entry(block).orElse(null);
    if (entry == null) {
      return false;
    }
    var chain = new Chain(LoggedCollection.id(transaction, entry), entry.docId());
    return hasDelivered(entry)
        || entry.seq() <= lastShared.computeIfAbsent(chain, this::lastSharedSeq)
        || mayFetchBack(entry)
        || inherits(entry)
        || (isHub() && entry.origin() instanceof Origin.Remote)
        || isWrittenAlike(block, entry);
  }

  /**
   * Omits an evicted history that has returned in the name of a device. Any device can cause that
   * return, and other members may have supplied the blocks.
   */
  @Override
  public boolean hasDelivered(LogEntry entry) {
    return super.hasDelivered(entry) && (entry.kind() != LogEntry.Kind.RETURN || isHub());
  }

  @Override
  public boolean inherits(LogEntry entry) {
    if (inheritance == null) {
      inheritance = new Inheritance(this);
    }
    return inheritance.includes(entry);
  }

  /**
   * Returns whether a later commit of the peer links to a field block. Concurrent commits that
   * write the same value share its block, which is stored with the first of them.
   */
  private boolean isWrittenAlike(Cid block, LogEntry holder) {
    CommitReader commits = transaction.commits();
    DocId docId = holder.docId();
    if (docId == null || block.equals(holder.cid())) {
      return false;
    }
    var open = new TreeMap<Long, LogEntry>();
    Consumer<Cid> reach = cid -> commits.entry(cid).ifPresent(it -> open.put(it.seq(), it));
    commits.compositeHeads(docId).orElse(List.of()).forEach(reach);
    for (int i = 0; i < SEARCHED_MAX && !open.isEmpty() && open.lastKey() > holder.seq(); i++) {
      LogEntry entry = open.pollLastEntry().getValue();
      if (hasContributed(entry)
          && commits.block(Objects.requireNonNull(entry.cid())).stream()
              .flatMap(commit -> commit.links().stream())
              .anyMatch(link -> link.cid().equals(block))) {
        return true;
      }
      entry.heads().forEach(reach);
    }
    return false;
  }

  private long lastSharedSeq(Chain chain) {
    Scope scope = scope(chain.collectionId);
    if (chain.docId == null) {
      return scope.isWhole() ? Long.MAX_VALUE : 0;
    }
    return scope.lastSharedSeq(chain.docId);
  }

  @Override
  boolean mayWrite(CollectionVersion collection, DocId docId) {
    Admission admission = rules.admission();
    return receives(collection)
        && (!admission.filtersWrites(peer)
            || matching(collection, admission.writtenFilter(peer, collection, ""))
                    .lastSharedSeq(docId)
                > 0);
  }

  private Scope matching(CollectionVersion collection, Optional<String> filter) {
    return filter
        .map(json -> views.scopes().matching(transaction, collection, json))
        .orElse(Scope.EMPTY);
  }
}
