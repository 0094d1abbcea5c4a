package io.defradb.replication.job.follow;

import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Knows how far this node has pulled the changes of each connected peer. Thread-safe. */
public final class FollowedPeers {
  private final Map<PeerId, Progress> progress = new ConcurrentHashMap<>();
  private volatile Consumer<PeerId> onCaughtUp = peer -> {};

  private record Progress(Connection connection, Bytes position, boolean isCaughtUp) {}

  /** Sets the listener for each page that ends a peer's changes. It must not block. */
  public void onCaughtUp(Consumer<PeerId> listener) {
    onCaughtUp = listener;
  }

  /**
   * Records a follower's progress.
   *
   * @param position up to which all fetches have ended; empty while existing documents are listed
   */
  void update(Connection connection, Bytes position, boolean isCaughtUp) {
    PeerId peer = connection.remotePeer();
    if (progress.put(peer, new Progress(connection, position, isCaughtUp)) == null) {
      progress.values().removeIf(other -> !other.connection.isOpen());
    }
    if (isCaughtUp) {
      onCaughtUp.accept(peer);
    }
  }

  /** Returns the position in a peer's changes; empty until its existing documents were listed. */
  public Bytes position(PeerId peer) {
    return find(peer).map(Progress::position).orElse(Bytes.EMPTY);
  }

  /** Returns whether a peer had further changes after the last page. */
  public boolean isBehind(PeerId peer) {
    return find(peer).filter(last -> !last.isCaughtUp).isPresent();
  }

  private Optional<Progress> find(PeerId peer) {
    return Optional.ofNullable(progress.get(peer)).filter(last -> last.connection.isOpen());
  }
}
