package io.defradb.libp2p.muxer;

/**
 * Tracks the memory that the streams of one libp2p connection use for unread and unsent data, and
 * checks it against the per-connection and host-wide limits. Used on the connection's event loop
 * only.
 */
public final class BufferedBytes {
  private final HostResourceLimits host;
  private final int unreadMax;
  private int unread;
  private int unsent;
  private int external;
  private boolean isClosed;

  /**
   * Creates an object that has counted nothing yet.
   *
   * @param unreadMax bytes of all streams that wait for a reader or for the rest of a message
   */
  public BufferedBytes(HostResourceLimits host, int unreadMax) {
    this.host = host;
    this.unreadMax = unreadMax;
  }

  /**
   * Counts bytes that wait for a reader or for the rest of a message. Returns false if they exceed
   * a limit.
   */
  public boolean addUnread(int bytes) {
    unread += bytes;
    return addToHost(bytes) && unread <= unreadMax;
  }

  public void removeUnread(int bytes) {
    unread -= bytes;
    removeFromHost(bytes);
  }

  /** Counts bytes that wait to be sent. Returns false if they exceed a limit. */
  public boolean addUnsent(int bytes) {
    unsent += bytes;
    return addToHost(bytes);
  }

  public void removeUnsent(int bytes) {
    unsent -= bytes;
    removeFromHost(bytes);
  }

  /**
   * Reports the bytes that a library buffers for the connection, replacing the previously reported
   * value. Returns false if they exceed a limit of the host.
   */
  public boolean setExternal(int bytes) {
    int more = bytes - external;
    external = bytes;
    return addToHost(more) || more <= 0;
  }

  /** Releases everything that the connection used of the host's limits. */
  public void close() {
    if (!isClosed) {
      host.remove(total());
      isClosed = true;
    }
  }

  private boolean addToHost(int bytes) {
    return isClosed || host.add(bytes, total());
  }

  private void removeFromHost(int bytes) {
    if (!isClosed) {
      host.remove(bytes);
    }
  }

  private long total() {
    return (long) unread + unsent + external;
  }
}
