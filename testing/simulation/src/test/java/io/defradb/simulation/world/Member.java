package io.defradb.simulation.world;

import io.defradb.db.Transaction;
import io.defradb.db.feed.FeedState;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.Origin;
import io.defradb.db.retention.marker.Eviction;
import io.defradb.db.retention.marker.HistoryCut;
import io.defradb.document.DocId;
import io.defradb.fleet.Fleet;
import io.defradb.fleet.MemberStatus;
import io.defradb.fleet.testing.SimulatedMember;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.testing.SimulatedDisk;
import io.defradb.replication.testing.SimulatedNode;
import io.defradb.storage.KeyValueStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One installation of a hub or device, with what the judge knows about its past. */
public final class Member {
  /** The time that a started node gets to ask a connected target for its lost commits. */
  private static final Duration CONTACT = Duration.ofSeconds(5);

  /** Its name in the fleet, which a later installation can have again. */
  public final String name;

  public final SimulatedNode node;
  public final String peerId;
  public final boolean isHub;
  public final Duration installed;

  /** All values that its label {@code site} has had. The last is the current value. */
  public final List<String> sites = new ArrayList<>();

  public final TakenByRestores taken = new TakenByRestores();

  /** Whether its files were copied back, and the lake has not dealt with its reused feed yet. */
  public boolean isCopiedBack;

  private final World world;
  private final Set<Cid> everApplied = new HashSet<>();
  private final Set<Cid> ownStates = new HashSet<>();
  private final Set<DocId> everStored = new HashSet<>();
  private final Set<DocId> begunAgain = new HashSet<>();

  /** The first start since the last contact with a target; {@code null} after a contact. */
  private @Nullable Duration aloneSince;

  private @Nullable Duration connectedSince;
  private final Set<Cid> sentBeforeContact = new HashSet<>();
  private final Map<Cid, String> unsignedSenders = new HashMap<>();
  private Journal journal = new Journal();
  private @Nullable Map<DocId, Copy> copies;
  private Duration copiesTime = Duration.ZERO;
  private final List<Loss> losses = new ArrayList<>();
  private boolean isJournalAhead;
  private Duration lastRestore = Duration.ZERO;
  private boolean isDestroyed;
  @Nullable Revocation revocation;

  /** False for a device outside a fleet that only sends. */
  boolean isReceiving = true;

  /**
   * The operator's decision to exclude a member.
   *
   * @param hadBacklog whether the member's last report had one, which the operator has given up
   * @param wasSilent whether the revoking hub had no current report, so that the backlog is unknown
   */
  public record Revocation(
      Duration time, boolean keepsCommits, boolean hadBacklog, boolean wasSilent) {}

  /**
   * A copy of a member's disk.
   *
   * @param aloneSince the start after which the member had not yet reached a target, if any
   */
  public record Backup(
      SimulatedDisk.Copy disk, Journal journal, Duration time, @Nullable Duration aloneSince) {}

  /** A period whose writes the disk has lost. */
  private record Loss(Duration from, Duration to) {}

  Member(World world, String name, SimulatedNode node, boolean isHub, String site) {
    this.world = world;
    this.name = name;
    this.node = node;
    this.peerId = node.id().toString();
    this.isHub = isHub;
    this.installed = world.now();
    sites.add(site);
    node.useRetention();
  }

  public String site() {
    return sites.get(sites.size() - 1);
  }

  public boolean isRunning() {
    return node.isRunning();
  }

  public boolean isDestroyed() {
    return isDestroyed;
  }

  public Optional<Revocation> revocation() {
    return Optional.ofNullable(revocation);
  }

  /** Returns whether it has its disk, and is not revoked. */
  public boolean isActive() {
    return !isDestroyed && revocation == null;
  }

  /** Returns whether hubs send it the documents of a type that its filter selects. */
  public boolean receives(Type type) {
    return isReceiving && type.flow.isDown() && !type.isOnDemand;
  }

  public Fleet fleet() {
    return ((SimulatedMember) node).fleet();
  }

  /** Starts the node, unless it runs or is destroyed. */
  public void start() {
    if (isRunning() || isDestroyed) {
      return;
    }
    node.disk().setFull(false);
    node.start();
    connectedSince = null;
    if (aloneSince == null) {
      aloneSince = world.now();
    } else {
      noteSentSince(aloneSince);
    }
    if (isJournalAhead) {
      journal = journal.upTo(node.feed().info().newestSeq());
      isJournalAhead = false;
    }
    follow();
    // Retention removes entries, so they are read as soon as they are written.
    node.replica().events().subscribe(advanced -> world.network.schedule().execute(this::follow));
  }

  public void kill() {
    if (isRunning()) {
      follow();
      observeAccount();
      node.kill();
    }
  }

  /** Notes a member's losses. A hub may return them after a restore, even if they have ended. */
  public void observeAccount() {
    if (world.setup.isFleet) {
      taken.noteAccount(node.replication().account().entries());
    }
  }

  /** Ends the member together with its disk. */
  public void destroy() {
    kill();
    isDestroyed = true;
    rollBack(new Journal(), Duration.ZERO);
  }

  public Backup backUp() {
    follow();
    return new Backup(node.disk().copy(), journal.upTo(Long.MAX_VALUE), world.now(), aloneSince);
  }

  /** Kills the node, and replaces its disk with a backup. */
  public void restore(Backup backup) {
    kill();
    node.disk().restore(backup.disk);
    lastRestore = world.now();
    if (world.setup.isFleet) {
      world
          .runningHubs()
          .flatMap(hub -> world.operator.row(hub, this).map(MemberStatus::report).stream())
          .flatMap(report -> Stream.ofNullable(report.account()))
          .forEach(account -> taken.noteAccount(account.entries()));
    }
    taken.noteRestore(journal, backup.journal, world.now());
    aloneSince = backup.aloneSince;
    rollBack(backup.journal.upTo(Long.MAX_VALUE), backup.time);
  }

  /** Kills the node, and takes the newest unsynced writes from its disk. */
  public void cutPower(Duration unsyncedMax, Dice dice) {
    kill();
    node.disk().cutPower(dice.oneIn(2) ? 0 : dice.below(1 + node.disk().countUnsynced()));
    rollBack(journal, world.now().minus(unsyncedMax));
    isJournalAhead = true;
  }

  private void rollBack(Journal earlier, Duration since) {
    journal = earlier;
    losses.add(new Loss(since, world.now()));
  }

  /** Restarts the running node after {@code defradb renew-feed}. */
  public void renewFeed() {
    node.replica().database().sync();
    kill();
    node.disk().setFull(false);
    node.disk().open(() -> true).write(FeedState.renewal(), KeyValueStore.Durability.SYNC);
    start();
  }

  public boolean wasRestoredSince(Duration time) {
    return lastRestore.compareTo(time) >= 0;
  }

  /** Notes the first contact after a start, once a connection with a target has lasted a while. */
  public void observeContact() {
    if (aloneSince == null
        || node.replication().status().stream()
            .noneMatch(it -> node.host().isConnected(PeerId.parse(it.peerId())))) {
      connectedSince = null;
    } else if (connectedSince == null) {
      connectedSince = world.now();
    } else if (world.now().minus(connectedSince).compareTo(CONTACT) >= 0) {
      aloneSince = null;
    }
  }

  private void noteSentSince(Duration start) {
    world.ledger.writes().stream()
        .filter(it -> it.author() == this && it.time().compareTo(start) >= 0)
        .map(Write::cid)
        .filter(cid -> world.members().anyMatch(it -> it != this && it.hasEverApplied(cid)))
        .forEach(sentBeforeContact::add);
  }

  /**
   * Returns whether it has started from a disk that shows no contact since a write, although
   * another member had the write already.
   */
  public boolean hasForgottenSending(Write write) {
    return sentBeforeContact.contains(write.cid());
  }

  /** Returns whether it has given up the marker of a lost document, and applied an older state. */
  public boolean hasBegunAgain(DocId docId) {
    return begunAgain.contains(docId);
  }

  /** Returns whether its disk may have lost what it wrote at a time. */
  public boolean hasLost(Duration time) {
    return losses.stream()
        .anyMatch(it -> it.from.compareTo(time) <= 0 && it.to.compareTo(time) >= 0);
  }

  /** Returns whether its disk has lost writes at or after a time. */
  public boolean hasLostDataSince(Duration time) {
    return losses.stream().anyMatch(loss -> loss.to.compareTo(time) >= 0);
  }

  /** Reads the new entries of the node's log. */
  void follow() {
    if (!isRunning()) {
      return;
    }
    copies = null;
    for (LogEntry entry : node.replica().log(journal.position())) {
      if (world.ledger.old.contains(entry.docId())) {
        journal.add(entry); // it is logged again if it is fetched after its marker has expired
        continue;
      }
      if (!journal.add(entry)
          && !revealsFields(entry)
          && !setsTotal(entry)
          && !mayBeUnrecognized(entry)
          && !mayHaveExpired(entry)) {
        if (!mayBeginAgain(entry)) {
          throw new Violation("a feed repeats an event", this + " logs " + entry);
        }
        begunAgain.add(entry.docId());
      }
      if (entry.kind().isDocumentCommit()) {
        world.ledger.addCommit(entry.docId(), entry.cid(), entry.heads(), world.now());
        addCommits(entry.cid(), entry.seq());
        everStored.add(entry.docId());
        if (!(entry.origin() instanceof Origin.Remote)) {
          taken.noteOwn(entry.cid(), entry.docId());
        }
        if (!(entry.origin() instanceof Origin.Remote) && entry.fields().contains(Type.STATE)) {
          ownStates.add(entry.cid());
        }
        if (entry.signer() == null && entry.origin() instanceof Origin.Remote remote) {
          unsignedSenders.putIfAbsent(entry.cid(), remote.peerId());
        }
      }
    }
  }

  private void addCommits(Cid head, long seq) {
    Set<Cid> history = world.ledger.history(List.of(head));
    journal.addCommits(history, seq, world.now());
    everApplied.addAll(history);
  }

  /**
   * Returns whether an entry only shows fields of a commit that the node could not apply at first.
   */
  private boolean revealsFields(LogEntry entry) {
    return !entry.fields().isEmpty()
        && world.setup.types.stream()
            .anyMatch(type -> entry.fields().stream().allMatch(type::canBeLate));
  }

  /**
   * Returns whether an entry only takes a counter to the total of a summary without a new update.
   * It names the last commit, and has no signer because no signature covers the total.
   */
  private boolean setsTotal(LogEntry entry) {
    try (Transaction transaction = node.replica().database().begin(true)) {
      Set<String> changed = changedFields(transaction, entry).orElse(Set.of());
      return entry.signer() == null
          && transaction.commits().isCut(entry.docId())
          && world.setup.types.stream()
              .anyMatch(type -> entry.fields().stream().allMatch(type::isIntCounter))
          && !changed.isEmpty()
          && Set.of(Type.COUNT, Type.LOAD).containsAll(changed);
    }
  }

  /** Returns the fields whose values an entry has changed; empty if the log has no values of it. */
  private static Optional<Set<String>> changedFields(Transaction transaction, LogEntry entry) {
    return transaction
        .log()
        .image(entry.seq())
        .map(image -> image.changed() == null ? image.after() : image.changed())
        .map(Map::keySet)
        .or(() -> entry.isDeleted() ? Optional.of(Set.of()) : Optional.empty());
  }

  /** An aged device that fetches its old documents back makes the markers of newer ones expire. */
  private boolean mayHaveExpired(LogEntry entry) {
    return !isHub
        && world.ledger.writes(entry.docId()).stream().anyMatch(it -> it.type().hasSizeLimit);
  }

  /** Returns whether a device may have given up an evicted document, because a hub has lost it. */
  private boolean mayBeginAgain(LogEntry entry) {
    return !isHub && world.setup.evictAfterSeconds > 0 && mayHubHaveLost(entry.docId());
  }

  /**
   * Returns whether an entry changes no value, and has a commit that a device has cut. No keeper
   * can tell that it is old if a hub has lost the history above it, or if the cut needed only one
   * confirmation and that hub is down. As the last commit of a summary, it also takes the counter
   * to its total.
   */
  private boolean mayBeUnrecognized(LogEntry entry) {
    try (Transaction transaction = node.replica().database().begin(true)) {
      return !isHub
          && (mayHubHaveLost(entry.docId()) || world.setup.confirmations == 1)
          && transaction.commits().isCut(entry.docId())
          && changedFields(transaction, entry)
              .filter(it -> it.isEmpty() || (it.equals(Set.of(Type.COUNT)) && isInSummary(entry)))
              .isPresent();
    }
  }

  private boolean isInSummary(LogEntry entry) {
    return copy(entry.docId()).filter(it -> isSummarized(it.type(), it.docId())).isPresent();
  }

  private boolean mayHubHaveLost(DocId docId) {
    return world.ledger.commits(docId).values().stream()
        .anyMatch(time -> world.members().anyMatch(hub -> hub.isHub && hub.hasLostDataSince(time)));
  }

  public Journal journal() {
    return journal;
  }

  /** Returns whether it has ever applied a commit, even if its disk has lost it since. */
  public boolean hasEverApplied(Cid commit) {
    return everApplied.contains(commit);
  }

  /** Returns whether it has received a write without a signature, and not from its author. */
  public boolean hasUnsignedFromRelay(Write write) {
    String sender = unsignedSenders.get(write.cid());
    return sender != null && !sender.equals(write.author().peerId);
  }

  /** Returns whether it has set the state in a commit that no application has asked for. */
  public boolean hasRepeatedState(DocId docId, Cid commit) {
    return ownStates.contains(commit)
        && world.ledger.writes(docId).stream().noneMatch(it -> it.cid().equals(commit));
  }

  public boolean hasEverStored(DocId docId) {
    return everStored.contains(docId);
  }

  public Set<DocId> everStored() {
    return Set.copyOf(everStored);
  }

  /** Returns the documents that the running node stores now. */
  public Map<DocId, Copy> copies() {
    if (copies == null || !copiesTime.equals(world.now())) {
      copies = Copy.readAll(node, world.setup.types, world.ledger.old);
      copiesTime = world.now();
      copies.values().forEach(this::followSummaries);
    }
    return copies;
  }

  /**
   * Notes the commits that have come in a summary and have changed no value. They leave a
   * fingerprint, and no log entry.
   */
  private void followSummaries(Copy copy) {
    for (Cid commit : world.ledger.commits(copy.docId()).keySet()) {
      if (!journal.has(commit)
          && hasFingerprint(copy, commit)
          && world.ledger.below(copy.docId(), List.of(commit)).stream()
              .allMatch(it -> journal.has(it.cid()) || world.ledger.isOverwritten(it, copy))) {
        addCommits(commit, journal.position());
      }
    }
  }

  private boolean hasFingerprint(Copy copy, Cid commit) {
    try (Transaction transaction = node.replica().database().begin(true)) {
      String collectionId = transaction.catalog().requireByName(copy.type().name).collectionId();
      return transaction.markers().of(collectionId, copy.docId()).fingerprint(commit) > 0;
    }
  }

  public Optional<Copy> copy(DocId docId) {
    return Optional.ofNullable(copies().get(docId));
  }

  /** Returns whether the running node's copy of the document contains a write. */
  public boolean holds(Write write) {
    return copy(write.docId())
        .filter(copy -> world.ledger.history(copy.heads()).contains(write.cid()))
        .isPresent();
  }

  /** Returns the commits that the running node has evicted, if it has the document's marker. */
  public Set<Cid> evictedCommits(Type type, DocId docId) {
    return world.ledger.history(evictedHeads(type, docId));
  }

  /** Returns the heads in the running node's marker of an evicted document; none without one. */
  public List<Cid> evictedHeads(Type type, DocId docId) {
    try (Transaction transaction = node.replica().database().begin(true)) {
      return transaction
          .catalog()
          .activeByName(type.name)
          .map(it -> transaction.markers().of(it.collectionId(), docId).eviction())
          .map(Eviction::heads)
          .orElse(List.of());
    }
  }

  /** Returns whether the running node has the block of a commit. */
  public boolean stores(Cid commit) {
    return node.replica().database().read(it -> it.commits().raw(commit) != null);
  }

  /** Returns whether the running node has merged a summary in place of a document's commits. */
  public boolean isSummarized(Type type, DocId docId) {
    try (Transaction transaction = node.replica().database().begin(true)) {
      return transaction
          .catalog()
          .activeByName(type.name)
          .map(it -> transaction.markers().of(it.collectionId(), docId).cut())
          .filter(HistoryCut::isSummarized)
          .isPresent();
    }
  }

  /** Returns whether the running node has a type with a field. */
  public boolean knows(Type type, String field) {
    try (Transaction transaction = node.replica().database().begin(true)) {
      return transaction
          .catalog()
          .activeByName(type.name)
          .filter(version -> version.indexOf(field) >= 0)
          .isPresent();
    }
  }

  @Override
  public String toString() {
    return node.name();
  }
}
