package io.defradb.fleet.state;

import io.defradb.crypto.Signer;
import io.defradb.db.account.NoticeStore;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.description.Description;
import io.defradb.fleet.signed.Certificate;
import io.defradb.fleet.signed.Charter;
import io.defradb.fleet.signed.Revocation;
import io.defradb.fleet.signed.Signed;
import io.defradb.fleet.signed.SignedRecord;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Holds the newest verified records of this node's fleet. A record is stored before it takes
 * effect, except for a received revocation on a full disk. Thread-safe; only {@link #state} and
 * {@link #sign} do not block.
 */
public final class FleetRecords {

  private static final RecordSet<Certificate> NO_ASSIGNMENTS =
      new RecordSet<>(it -> it.member().peer());

  /** The tables that a device empties when it moves to another fleet. */
  private static final List<FleetStore.Table> OF_ONE_FLEET =
      List.of(
          FleetStore.Table.DESCRIPTION,
          FleetStore.Table.REVOCATION,
          FleetStore.Table.ASSIGNMENT,
          FleetStore.Table.TOKEN);

  private final FleetStore store;
  private final Signer key;
  private final PeerId self;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final Set<PeerId> unsavedRevocations = new TreeSet<>();
  private volatile @Nullable FleetState state;
  private volatile Arbiter arbiter = (charter, current, offered) -> offered;

  /** Decides what replaces the current description when one of a higher order arrives. */
  public interface Arbiter {
    /** Returns the offered description, or a successor of it. No record changes during the call. */
    Signed<Description> choose(
        Charter charter, Signed<Description> current, Signed<Description> offered);
  }

  /** Loads the stored records. {@code key} is the node's peer key. */
  public FleetRecords(FleetStore store, Signer key) {
    this.store = store;
    this.key = key;
    this.self = PeerId.of(key.publicKey());
    Signed<Charter> charter = loadOne(FleetStore.Table.CHARTER, Charter::decode);
    if (charter != null) {
      state =
          new FleetState(
              self,
              charter,
              loadOne(FleetStore.Table.CERTIFICATE, Certificate::decode),
              loadOne(FleetStore.Table.DESCRIPTION, Description::decode),
              Revocations.NONE.with(load(FleetStore.Table.REVOCATION, Revocation::decode)),
              NO_ASSIGNMENTS.with(load(FleetStore.Table.ASSIGNMENT, Certificate::decode)));
    }
  }

  private <T> @Nullable Signed<T> loadOne(FleetStore.Table table, Function<Bytes, T> decoder) {
    return load(table, decoder).stream().findFirst().orElse(null);
  }

  private <T> List<Signed<T>> load(FleetStore.Table table, Function<Bytes, T> decoder) {
    return store.list(table).stream()
        .map(fields -> Signed.decode(SignedRecord.of(fields), decoder))
        .toList();
  }

  /** Returns the current records; empty if the node belongs to no fleet. */
  public Optional<FleetState> state() {
    return Optional.ofNullable(state);
  }

  /** Returns the current records. Throws {@code INVALID_REQUEST} outside a fleet. */
  public FleetState require() {
    return state()
        .orElseThrow(() ->
            new DefraException(
                ErrorCode.INVALID_REQUEST,
                "this node belongs to no fleet; create one with `defradb fleet apply`"));
  }

  /** Registers a listener for changes. It must not block. */
  public void onChange(Runnable listener) {
    listeners.add(listener);
  }

  public PeerId self() {
    return self;
  }

  public void setArbiter(Arbiter other) {
    arbiter = other;
  }

  /** Runs a task during which only the task changes records. */
  public synchronized void exclusively(Runnable task) {
    task.run();
  }

  /** Signs a record with this node's peer key, which counts only if the node is a hub. */
  public SignedRecord sign(SignedRecord.Kind kind, Bytes fleetId, Bytes payload) {
    return SignedRecord.sign(kind, fleetId, payload, key);
  }

  /** Adopts the records that are valid and newer than this node's, and ignores the others. */
  public synchronized void merge(RecordBatch batch) {
    merge(require().charter().fleetId(), batch);
  }

  /** Merges records, and stores the writes of {@code related} only together with a new record. */
  public synchronized void merge(RecordBatch batch, Consumer<NoticeStore> related) {
    merge(require().charter().fleetId(), batch, related);
  }

  /**
   * Merges the records of another member. If the disk is full, it throws, but the revocations take
   * effect, and {@link #save} stores them later.
   */
  public synchronized void receive(RecordBatch batch) {
    try {
      merge(batch);
    } catch (DefraException failure) {
      if (failure.code() == ErrorCode.STORAGE_FULL) {
        FleetState base = require();
        hold(base, newRevocations(base.charter(), base, batch.revocations()));
      }
      throw failure;
    }
  }

  private void hold(FleetState base, List<Signed<Revocation>> revoked) {
    if (!revoked.isEmpty()) {
      revoked.forEach(each -> unsavedRevocations.add(each.value().peer()));
      state =
          new FleetState(
              self,
              base.signedCharter(),
              base.certificate(),
              base.signedDescription(),
              base.revocations().with(revoked),
              base.assignments());
      listeners.forEach(Runnable::run);
    }
  }

  /** Stores the revocations that are only in memory, unless the disk is still full. */
  public synchronized void save() {
    List<FleetStore.Change> changes =
        unsavedRevocations.stream()
            .flatMap(peer -> require().revocations().records().find(peer).stream())
            .map(FleetRecords::revocation)
            .toList();
    if (store.writeUnlessFull(changes)) {
      unsavedRevocations.clear();
    }
  }

  /**
   * Merges records like {@link #merge(RecordBatch)}. The first batch needs a charter. The first
   * batch of another fleet replaces all records.
   */
  public synchronized void merge(Bytes fleetId, RecordBatch batch) {
    merge(fleetId, batch, account -> {});
  }

  private void merge(Bytes fleetId, RecordBatch batch, Consumer<NoticeStore> related) {
    FleetState before = state().filter(it -> it.charter().fleetId().equals(fleetId)).orElse(null);
    Signed<Charter> charter = newestCharter(before, fleetId, batch.charter());
    FleetState base =
        before == null
            ? new FleetState(self, charter, null, null, Revocations.NONE, NO_ASSIGNMENTS)
            : before;
    List<FleetStore.Change> changes = new ArrayList<>();
    if (before == null && state != null) {
      changes.addAll(store.removals(OF_ONE_FLEET));
    }
    if (before == null || !charter.equals(before.signedCharter())) {
      changes.add(change(FleetStore.Table.CHARTER, Bytes.EMPTY, charter));
    }
    Signed<Certificate> certificate = ownCertificate(charter.value(), base, batch.certificate());
    if (certificate != null) {
      changes.add(change(FleetStore.Table.CERTIFICATE, Bytes.EMPTY, certificate));
    }
    Signed<Description> description = newerDescription(charter.value(), base, batch.description());
    if (description != null) {
      changes.add(change(FleetStore.Table.DESCRIPTION, Bytes.EMPTY, description));
    }
    List<Signed<Revocation>> revoked = newRevocations(charter.value(), base, batch.revocations());
    revoked.forEach(each -> changes.add(revocation(each)));
    List<Signed<Certificate>> assigned = newAssignments(charter.value(), base, batch.assignments());
    assigned.forEach(each -> changes.add(assignment(each)));
    if (changes.isEmpty()) {
      return;
    }
    store.write(changes, related);
    state =
        new FleetState(
            self,
            charter,
            certificate == null ? base.certificate() : certificate,
            description == null ? base.signedDescription() : description,
            base.revocations().with(revoked),
            base.assignments().with(assigned));
    signOrphans();
    listeners.forEach(Runnable::run);
  }

  private static FleetStore.Change change(FleetStore.Table table, Bytes name, Signed<?> signed) {
    return new FleetStore.Change(table, name, signed.record().toFields());
  }

  private static FleetStore.Change revocation(Signed<Revocation> signed) {
    return change(FleetStore.Table.REVOCATION, signed.value().peer().bytes(), signed);
  }

  private static FleetStore.Change assignment(Signed<Certificate> signed) {
    return change(FleetStore.Table.ASSIGNMENT, signed.value().member().peer().bytes(), signed);
  }

  private static Signed<Charter> newestCharter(
      @Nullable FleetState before, Bytes fleetId, @Nullable SignedRecord offered) {
    Optional<Signed<Charter>> current = Optional.ofNullable(before).map(FleetState::signedCharter);
    return Optional.ofNullable(offered)
        .filter(record -> current.isEmpty() || !current.get().record().equals(record))
        .flatMap(record -> Charter.verify(record, fleetId))
        .filter(next -> current.isEmpty() || Charter.replaces(next, current.get()))
        .or(() -> current)
        .orElseThrow(() -> new DefraException(ErrorCode.FORBIDDEN, "the charter is not valid"));
  }

  private @Nullable Signed<Certificate> ownCertificate(
      Charter charter, FleetState base, @Nullable SignedRecord offered) {
    if (offered == null || !charter.isSignedByHub(offered, SignedRecord.Kind.CERTIFICATE)) {
      return null;
    }
    Signed<Certificate> certificate = Signed.decode(offered, Certificate::decode);
    Signed<Certificate> current = base.certificate();
    boolean isOlder =
        current != null
            && current.value().member().peer().equals(self)
            && !isOrphan(charter, current)
            && current.value().supersedes(certificate.value());
    return certificate.value().member().peer().equals(self) && !isOlder ? certificate : null;
  }

  private @Nullable Signed<Description> newerDescription(
      Charter charter, FleetState base, @Nullable SignedRecord offered) {
    if (offered == null || !charter.isSignedByHub(offered, SignedRecord.Kind.DESCRIPTION)) {
      return null;
    }
    Signed<Description> next = Signed.decode(offered, Description::decode);
    Signed<Description> current = base.signedDescription();
    if (current == null) {
      return next;
    }
    int order =
        Comparator.<Signed<Description>>comparingLong(each -> each.value().number())
            .thenComparing(Signed::fingerprint)
            .compare(next, current);
    if (order > 0) {
      return arbiter.choose(charter, current, next);
    }
    return order == 0 && isOrphan(charter, current) ? next : null;
  }

  private static List<Signed<Certificate>> newAssignments(
      Charter charter, FleetState base, List<SignedRecord> offered) {
    Map<PeerId, Signed<Certificate>> found = new TreeMap<>();
    for (SignedRecord record : offered) {
      Signed<Certificate> next = Signed.decode(record, Certificate::decode);
      PeerId peer = next.value().member().peer();
      if (Optional.ofNullable(found.get(peer))
              .or(() -> base.assignments().find(peer))
              .map(known -> next.value().supersedes(known.value()))
              .orElse(true)
          && charter.isSignedByHub(record, SignedRecord.Kind.ASSIGNMENT)) {
        found.put(peer, next);
      }
    }
    return List.copyOf(found.values());
  }

  private static List<Signed<Revocation>> newRevocations(
      Charter charter, FleetState base, List<SignedRecord> offered) {
    Map<PeerId, Signed<Revocation>> found = new TreeMap<>();
    for (SignedRecord record : offered) {
      Signed<Revocation> next = Signed.decode(record, Revocation::decode);
      if (base.revocations().isNew(next.value())
          && charter.isSignedByHub(record, SignedRecord.Kind.REVOCATION)) {
        found.merge(next.value().peer(), next, (a, b) -> b.value().prevailsOver(a.value()) ? b : a);
      }
    }
    return List.copyOf(found.values());
  }

  private static boolean isOrphan(Charter charter, Signed<?> signed) {
    return charter.hub(signed.record().issuer()).isEmpty();
  }

  /** On a hub, signs the records of revoked hubs again, so that other members accept them. */
  private void signOrphans() {
    FleetState current = require();
    Charter charter = current.charter();
    if (!current.isHub()) {
      return;
    }
    List<FleetStore.Change> changes = new ArrayList<>();
    Signed<Description> description = current.signedDescription();
    if (description != null && isOrphan(charter, description)) {
      description = signAgain(SignedRecord.Kind.DESCRIPTION, charter, description);
      changes.add(change(FleetStore.Table.DESCRIPTION, Bytes.EMPTY, description));
    }
    List<Signed<Revocation>> revoked =
        current.revocations().all().stream()
            .filter(each -> isOrphan(charter, each))
            .map(each -> signAgain(SignedRecord.Kind.REVOCATION, charter, each))
            .toList();
    revoked.forEach(each -> changes.add(revocation(each)));
    List<Signed<Certificate>> assigned =
        current.assignments().all().stream()
            .filter(each -> isOrphan(charter, each))
            .map(each -> signAgain(SignedRecord.Kind.ASSIGNMENT, charter, each))
            .toList();
    assigned.forEach(each -> changes.add(assignment(each)));
    store.write(changes);
    state =
        new FleetState(
            self,
            current.signedCharter(),
            current.certificate(),
            description,
            current.revocations().with(revoked),
            current.assignments().with(assigned));
  }

  private <T> Signed<T> signAgain(SignedRecord.Kind kind, Charter charter, Signed<T> signed) {
    SignedRecord record = sign(kind, charter.fleetId(), signed.record().payload());
    return new Signed<>(signed.value(), record, signed.fingerprint());
  }
}
