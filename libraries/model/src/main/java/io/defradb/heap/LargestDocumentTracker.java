package io.defradb.heap;

/**
 * Tracks the largest total size of strings in any one document of a JSON request body, to estimate
 * the heap memory needed to process the request. An object in an array is a separate document; any
 * other object is part of the one around it. Not thread-safe.
 */
final class LargestDocumentTracker {
  /** Maximum depth; deeper levels count for the object or array at this depth. */
  private static final int DEPTH_MAX = 16;

  private final long[] textBytes = new long[DEPTH_MAX + 1];
  private final boolean[] isArray = new boolean[DEPTH_MAX + 1];
  private int depth;
  private long heaviest;

  void open(boolean opensArray) {
    depth++;
    if (depth <= DEPTH_MAX) {
      textBytes[depth] = 0;
      isArray[depth] = opensArray;
    }
  }

  void add(long bytes) {
    textBytes[Math.min(depth, DEPTH_MAX)] += bytes;
  }

  void close() {
    if (depth > 0 && depth <= DEPTH_MAX) {
      heaviest = Math.max(heaviest, textBytes[depth]);
      if (isArray[depth] || !isArray[depth - 1]) {
        textBytes[depth - 1] += textBytes[depth];
      }
    }
    depth = Math.max(0, depth - 1);
  }

  long heaviest() {
    return heaviest;
  }
}
