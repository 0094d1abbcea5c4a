package io.defradb.fleet.peer;

import io.defradb.fleet.MemberReport;
import io.defradb.fleet.signed.Certificate;
import io.defradb.fleet.signed.Signed;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.schedule.Task;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** An admitted connection to a member, with the progress of its exchange. Thread-safe. */
final class Session {
  final Connection connection;
  final CongestionWatch congestion;

  /** The devices that are connected to the peer, if both nodes are hubs. */
  final Map<PeerId, Presence> presences = new ConcurrentHashMap<>();

  /** Completes when this node has applied the peer's first response. */
  final CompletableFuture<Void> firstResponse = new CompletableFuture<>();

  /** The peer's certificate; {@code null} if the peer is a hub. */
  volatile @Nullable Signed<Certificate> certificate;

  private final long instance;
  private volatile Instant since;
  private volatile Instant heard;
  private Inventory remote;
  private Inventory told;
  private Inventory pulled = Inventory.EMPTY;
  private long remoteVersion;
  private long toldVersion;
  private long pulledVersion;
  private @Nullable MemberReport unsent;
  private boolean wantsReport;
  private String delay = "";
  private String toldDelay = "";

  /** Why the peer lacks overdue changes for this device, if it is a hub; may be empty. */
  volatile String remoteDelay = "";

  /** The last report that the peer has sent on this connection. */
  volatile @Nullable MemberReport reported;

  private long requestsBegun;
  private long requestsNeeded;
  private long lastSuccessful;
  private @Nullable Task task;

  /**
   * The reasons for one request.
   *
   * @param version the version of this node's registry; 0 unless both nodes are hubs
   * @param pulled the peer's inventory if the request asks for its records; otherwise {@code null}
   * @param after the version of the peer's registry up to which this node has it
   * @param delay see {@link #setDelay}
   * @param begun a time before the peer receives the request
   */
  record Request(
      Inventory own,
      long version,
      @Nullable Inventory pulled,
      long after,
      @Nullable MemberReport report,
      boolean wantsReport,
      String delay,
      Instant begun) {}

  Session(Connection connection, long instance, Inventory remote, Inventory told, Instant now) {
    this.connection = connection;
    this.instance = instance;
    this.remote = remote;
    this.told = told;
    this.since = now;
    this.heard = now;
    this.congestion = new CongestionWatch(this, connection.loop().nanoTime());
  }

  PeerId peer() {
    return connection.remotePeer();
  }

  Presence presenceAt(String hub, boolean isCloned) {
    return new Presence(hub, instance, since, heard, isCloned, congestion.isCongested());
  }

  /** Notes the peer's latest message. */
  synchronized void received(Inventory inventory, long version, Instant now) {
    remote = inventory;
    remoteVersion = Math.max(remoteVersion, version);
    heard = now;
    // After the clock was set back, all reports would seem older than the session.
    if (now.isBefore(since)) {
      since = now;
    }
  }

  /** Notes what a response has reported to the peer. */
  synchronized void responded(Inventory own, long version) {
    told = own;
    toldVersion = Math.max(toldVersion, version);
  }

  synchronized void queue(MemberReport report) {
    unsent = report;
  }

  /** On a hub, sets the reason why it lacks overdue changes for the device; may be empty. */
  synchronized void setDelay(String sentence) {
    delay = sentence;
  }

  /** Makes the next requests ask the peer to send a report, until one has succeeded. */
  synchronized void needReport() {
    wantsReport = true;
    needRequest();
  }

  /** Makes another request necessary, and returns its number. */
  synchronized long needRequest() {
    requestsNeeded = requestsBegun + 1;
    return requestsNeeded;
  }

  /** Returns whether the peer has responded to a request or a later one. */
  synchronized boolean hasResponded(long request) {
    return lastSuccessful >= request;
  }

  /**
   * Returns whether the peer has responded to a request or a later one, and has no newer
   * description.
   */
  synchronized boolean isCurrent(long request, Inventory own) {
    return hasResponded(request) && !remote.hasNewerDescriptionThan(own);
  }

  /** Returns the task that sends the requests, which is created on the first call. */
  synchronized Task task(Supplier<Task> factory) {
    task = task == null ? factory.get() : task;
    return task;
  }

  synchronized boolean needsRequest(Inventory own, long version) {
    return pulls(own)
        || unsent != null
        || !delay.equals(toldDelay)
        || lastSuccessful < requestsNeeded
        || !own.equals(told)
        || version > toldVersion
        || remoteVersion > pulledVersion;
  }

  synchronized boolean hasNewerDescriptionThan(Inventory own) {
    return remote.hasNewerDescriptionThan(own);
  }

  synchronized boolean pulls(Inventory own) {
    return remote.mayOffer(own) && !remote.equals(pulled);
  }

  synchronized Request begin(Inventory own, long version, Instant now) {
    requestsBegun++;
    return new Request(
        own, version, pulls(own) ? remote : null, pulledVersion, unsent, wantsReport, delay, now);
  }

  /**
   * Ends a request.
   *
   * @param isComplete whether the response had all requested records
   * @param version the version of the peer's registry up to which this node now has it
   */
  synchronized void succeed(Request request, boolean isComplete, long version) {
    lastSuccessful = requestsBegun;
    wantsReport = wantsReport && !hasResponded(requestsNeeded);
    responded(request.own, request.version);
    pulledVersion = version;
    toldDelay = request.delay;
    if (request.pulled != null && isComplete) {
      pulled = request.pulled;
    }
    if (Objects.equals(unsent, request.report)) {
      unsent = null;
    }
  }
}
