package io.defradb.http.connection;

import io.defradb.heap.HeapBudget;

/**
 * Limits the memory used by the request headers of an HTTP connection. The codec keeps a buffer for
 * the longest headers until the connection ends. The first {@link #FREE_BYTES} are not counted.
 */
final class HeaderMemoryBudget {
  static final int FREE_BYTES = 64 * 1024;

  private final HeapBudget memory;
  private long length;
  private long counted;

  HeaderMemoryBudget(HeapBudget memory) {
    this.memory = memory;
  }

  /** Counts further header bytes; returns false if the server lacks memory for them. */
  boolean take(int bytes) {
    length += bytes;
    long more = length - FREE_BYTES - counted;
    if (more <= 0) {
      return true;
    }
    if (!memory.tryTake(more)) {
      return false;
    }
    counted += more;
    return true;
  }

  /** Ends the headers of a request; further bytes belong to the next one. */
  void end() {
    length = 0;
  }

  /** Releases the memory when the connection has ended. */
  void release() {
    memory.release(counted);
    counted = 0;
  }
}
