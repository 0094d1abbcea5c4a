package io.defradb.fleet.hub;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.MemberReport;
import io.defradb.fleet.signed.Certificate;
import io.defradb.fleet.signed.Member;
import io.defradb.fleet.state.FleetStore;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The devices of a fleet, which every hub stores. Each change gets a version, so that other hubs
 * can request the changes since their last request. Thread-safe; lookups do not block.
 */
public final class Registry {
  /** The limit of devices, including revoked devices. */
  static final int MEMBERS_MAX = 50_000;

  private final FleetStore store;
  private final Map<PeerId, RegisteredDevice> devices = new ConcurrentHashMap<>();
  private final Map<String, Member> signers = new ConcurrentHashMap<>();

  /** The version of each device's last change, oldest first. */
  private final Map<PeerId, Long> versions = new LinkedHashMap<>();

  /** The devices whose last contact is not stored yet. */
  private final Set<PeerId> unsaved = new TreeSet<>();

  private volatile long version;

  /** Changed devices, and the version up to which they cover the changes. */
  public record Page(List<RegisteredDevice> devices, long version) {}

  /** Loads the stored devices. */
  public Registry(FleetStore store) {
    this.store = store;
    store.list(FleetStore.Table.MEMBER).stream().map(RegisteredDevice::of).forEach(this::publish);
  }

  public Optional<RegisteredDevice> find(PeerId peer) {
    return Optional.ofNullable(devices.get(peer));
  }

  /** Returns the device whose identity has a DID. */
  public Optional<Member> findSigner(String did) {
    return Optional.ofNullable(signers.get(did));
  }

  public Collection<RegisteredDevice> all() {
    return devices.values();
  }

  /** Returns the version of the last change. Versions begin again when the hub starts. */
  public long version() {
    return version;
  }

  /** Stores a new device atomically with the use of its invitation. */
  synchronized void enrol(Certificate certificate, Bytes invitation, FleetStore.Change use) {
    if (devices.size() >= MEMBERS_MAX) {
      throw new DefraException(
          ErrorCode.FORBIDDEN, "the fleet has too many members", "Max", MEMBERS_MAX);
    }
    RegisteredDevice device = merged(new RegisteredDevice(certificate, invitation, null));
    store.write(List.of(change(device), use));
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
    RegisteredDevice.Contact last = device.contact();
    var contact =
        new RegisteredDevice.Contact(
            last == null ? 1 : last.count() + 1,
            hub,
            Instant.ofEpochSecond(now.getEpochSecond()),
            report == null && last != null ? last.report() : report);
    update(new RegisteredDevice(device.certificate(), device.invitation(), contact));
  }

  private void update(RegisteredDevice device) {
    unsaved.add(device.member().peer());
    publish(device);
  }

  private synchronized void publish(RegisteredDevice device) {
    Member member = device.member();
    devices.put(member.peer(), device);
    if (!member.did().isEmpty()) {
      signers.put(member.did(), member);
    }
    versions.remove(member.peer());
    long next = version + 1;
    versions.put(member.peer(), next);
    version = next;
  }

  /** Stores the contacts since the last call. */
  public synchronized void save() {
    store.write(
        unsaved.stream().flatMap(peer -> find(peer).stream()).map(Registry::change).toList());
    unsaved.clear();
  }

  private static FleetStore.Change change(RegisteredDevice device) {
    return new FleetStore.Change(
        FleetStore.Table.MEMBER, device.member().peer().bytes(), device.toFields());
  }

  /** Returns at most {@code max} devices that have changed after a version. */
  public synchronized Page changedAfter(long after, int max) {
    List<RegisteredDevice> changed = new ArrayList<>();
    for (Map.Entry<PeerId, Long> entry : versions.entrySet()) {
      if (entry.getValue() > after) {
        find(entry.getKey()).ifPresent(changed::add);
        if (changed.size() == max) {
          return new Page(changed, entry.getValue());
        }
      }
    }
    return new Page(changed, version);
  }
}
