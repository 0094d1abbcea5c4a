package io.defradb.fleet.hub;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.MemberReport;
import io.defradb.fleet.signed.Certificate;
import io.defradb.fleet.signed.Member;
import io.defradb.fleet.state.FleetState;
import io.defradb.fleet.state.FleetStore;
import io.defradb.libp2p.peer.PeerId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The devices of a fleet and the histories of all its members, which every hub stores. Each change
 * gets a version, so that other hubs can request the changes since their last request. Thread-safe;
 * lookups do not block.
 */
public final class Registry {
  /** The limit of devices, including revoked devices. */
  static final int MEMBERS_MAX = 50_000;

  private final FleetStore store;
  private final Map<PeerId, RegisteredDevice> devices = new ConcurrentHashMap<>();
  private final Map<String, Member> signers = new ConcurrentHashMap<>();

  /** The devices that have or had each name. */
  private final Map<String, Set<PeerId>> names = new ConcurrentHashMap<>();

  private final Map<PeerId, MemberHistory> histories = new ConcurrentHashMap<>();

  /** The roles and labels that devices have got since the last {@link #takeCertified}. */
  private final List<Certified> certified = new ArrayList<>();

  /** The version of each record's last change, and the records by that version. */
  private final Map<Key, Long> versions = new HashMap<>();

  private final NavigableMap<Long, Key> byVersion = new TreeMap<>();

  /** The devices whose last contact is not stored yet. */
  private final Set<PeerId> unsaved = new TreeSet<>();

  /** The members whose history a full disk has not accepted yet. */
  private final Set<PeerId> unsavedHistories = new TreeSet<>();

  private volatile long version;

  private record Key(PeerId peer, boolean isHistory) {}

  /** A device with a new role or new labels. {@code isNew} is true if it has just joined here. */
  record Certified(Member member, boolean isNew) {}

  /** Changed records, and the version up to which they cover the changes. */
  public record Page(List<RegisteredDevice> devices, List<MemberHistory> histories, long version) {}

  /** Loads the stored devices. */
  public Registry(FleetStore store) {
    this.store = store;
    store.list(FleetStore.Table.MEMBER).stream().map(RegisteredDevice::of).forEach(this::publish);
    store.list(FleetStore.Table.HISTORY).stream().map(MemberHistory::of).forEach(this::publish);
  }

  public Optional<RegisteredDevice> find(PeerId peer) {
    return Optional.ofNullable(devices.get(peer));
  }

  /** Returns the device whose identity has a DID. */
  public Optional<Member> findSigner(String did) {
    return Optional.ofNullable(signers.get(did));
  }

  /** Returns the devices with a name, including revoked devices. */
  public Stream<Member> named(String name) {
    return names.getOrDefault(name, Set.of()).stream()
        .sorted()
        .flatMap(peer -> find(peer).stream())
        .map(RegisteredDevice::member)
        .filter(member -> member.name().equals(name));
  }

  public Collection<RegisteredDevice> all() {
    return devices.values();
  }

  /** Returns the devices that are not revoked. */
  public List<Member> devices(FleetState state) {
    return all().stream()
        .map(RegisteredDevice::member)
        .filter(device -> !state.isRevoked(device.peer()))
        .toList();
  }

  public Optional<MemberHistory> history(PeerId peer) {
    return Optional.ofNullable(histories.get(peer));
  }

  /** Returns whether a peer of which a hub has a history is no longer a member. */
  public boolean hasLeft(FleetState state, PeerId peer) {
    return state.isRevoked(peer)
        || !(state.isHub(peer) || find(peer).isPresent() || state.listed(peer).isPresent());
  }

  public Collection<MemberHistory> histories() {
    return histories.values();
  }

  /**
   * Adds to the histories of members, and stores what is new. If the disk is full, {@link #save}
   * stores it later, because the hubs must still exchange their reports.
   */
  public synchronized void mergeHistories(List<MemberHistory> additions) {
    Map<PeerId, MemberHistory> changed = new TreeMap<>();
    for (MemberHistory addition : additions) {
      MemberHistory known = changed.getOrDefault(addition.peer(), histories.get(addition.peer()));
      MemberHistory merged = known == null ? addition : known.merge(addition);
      if (!merged.equals(known)) {
        changed.put(merged.peer(), merged);
      }
    }
    if (!store.writeUnlessFull(changed.values().stream().map(Registry::change).toList())) {
      unsavedHistories.addAll(changed.keySet());
    }
    changed.values().forEach(this::publish);
  }

  synchronized List<Certified> takeCertified() {
    List<Certified> taken = List.copyOf(certified);
    certified.clear();
    return taken;
  }

  /** Returns the version of the last change. Versions begin again when the hub starts. */
  public long version() {
    return version;
  }

  /** Stores a new device atomically with the use of its invitation. */
  synchronized void enrol(Certificate certificate, FleetStore.Change use) {
    if (devices.size() >= MEMBERS_MAX) {
      throw new DefraException(
          ErrorCode.FORBIDDEN, "the fleet has too many members", "Max", MEMBERS_MAX);
    }
    RegisteredDevice device = merged(RegisteredDevice.of(certificate));
    store.write(List.of(change(device), use));
    certified.add(new Certified(device.member(), find(device.member().peer()).isEmpty()));
    publish(device);
  }

  /** Adopts what another hub knows, or what a hub has certified. New certificates are stored. */
  public synchronized void merge(List<RegisteredDevice> others) {
    List<RegisteredDevice> changed =
        others.stream()
            .map(this::merged)
            .filter(device -> !device.equals(devices.get(device.member().peer())))
            .toList();
    store.write(changed.stream().filter(this::hasNewSerial).map(Registry::change).toList());
    changed.forEach(this::update);
  }

  private boolean hasNewSerial(RegisteredDevice device) {
    return find(device.member().peer())
        .filter(known -> known.certificate().serial() == device.certificate().serial())
        .isEmpty();
  }

  private RegisteredDevice merged(RegisteredDevice other) {
    return find(other.member().peer()).map(known -> known.merge(other)).orElse(other);
  }

  /** Records a contact with a device. {@code report} is {@code null} to keep the last report. */
  public synchronized void recordContact(
      PeerId peer, String hub, Instant now, @Nullable MemberReport report) {
    RegisteredDevice device = devices.get(peer);
    if (device == null) {
      return;
    }
    var contact = RegisteredDevice.Contact.after(device.contact(), hub, now, report);
    update(new RegisteredDevice(device.certificate(), device.invitation(), contact));
  }

  private void update(RegisteredDevice device) {
    unsaved.add(device.member().peer());
    if (find(device.member().peer()).filter(it -> it.member().equals(device.member())).isEmpty()) {
      certified.add(new Certified(device.member(), false));
    }
    publish(device);
  }

  private synchronized void publish(RegisteredDevice device) {
    Member member = device.member();
    devices.put(member.peer(), device);
    names.computeIfAbsent(member.name(), name -> ConcurrentHashMap.newKeySet(1)).add(member.peer());
    if (!member.did().isEmpty()) {
      signers.put(member.did(), member);
    }
    advance(new Key(member.peer(), false));
  }

  private synchronized void publish(MemberHistory history) {
    histories.put(history.peer(), history);
    advance(new Key(history.peer(), true));
  }

  private void advance(Key key) {
    long next = version + 1;
    Optional.ofNullable(versions.put(key, next)).ifPresent(byVersion::remove);
    byVersion.put(next, key);
    version = next;
  }

  /** Stores the contacts and histories that are only in memory, unless the disk is full. */
  public synchronized void save() {
    List<FleetStore.Change> changes = new ArrayList<>();
    unsaved.forEach(peer -> find(peer).map(Registry::change).ifPresent(changes::add));
    unsavedHistories.forEach(peer -> history(peer).map(Registry::change).ifPresent(changes::add));
    if (store.writeUnlessFull(changes)) {
      unsaved.clear();
      unsavedHistories.clear();
    }
  }

  private static FleetStore.Change change(MemberHistory history) {
    return new FleetStore.Change(
        FleetStore.Table.HISTORY, history.peer().bytes(), history.toFields());
  }

  private static FleetStore.Change change(RegisteredDevice device) {
    return new FleetStore.Change(
        FleetStore.Table.MEMBER, device.member().peer().bytes(), device.toFields());
  }

  /** Returns at most {@code max} records that have changed after a version. */
  public synchronized Page changedAfter(long after, int max) {
    List<RegisteredDevice> changed = new ArrayList<>();
    List<MemberHistory> changedHistories = new ArrayList<>();
    for (Map.Entry<Long, Key> entry : byVersion.tailMap(after, false).entrySet()) {
      Key key = entry.getValue();
      if (key.isHistory) {
        history(key.peer).ifPresent(changedHistories::add);
      } else {
        find(key.peer).ifPresent(changed::add);
      }
      if (changed.size() + changedHistories.size() == max) {
        return new Page(changed, changedHistories, entry.getKey());
      }
    }
    return new Page(changed, changedHistories, version);
  }

  /** Returns the members that have left and were not devices. */
  public Stream<PeerId> formerHubs(FleetState state) {
    Stream<PeerId> revoked = state.revocations().all().stream().map(it -> it.value().peer());
    return Stream.concat(revoked, histories.keySet().stream())
        .distinct()
        .filter(peer -> isFormerHub(state, peer));
  }

  /**
   * Returns whether a peer has left and was not a device. A restored hub can get the charter back
   * without the revocation, and then knows the former hub only by its history.
   */
  public boolean isFormerHub(FleetState state, PeerId peer) {
    return find(peer).isEmpty()
        && (state.isRevoked(peer) || (histories.containsKey(peer) && hasLeft(state, peer)));
  }
}
