package io.defradb.connect.settings;

/** Decides which of the consecutive failures of an outage a connector logs. */
public final class OutageLog {
  private OutageLog() {}

  /** Returns true for the 1st, 8th, 64th and so on, so that a node's restart is one warning. */
  public static boolean isDue(long failures) {
    return Long.bitCount(failures) == 1 && Long.numberOfTrailingZeros(failures) % 3 == 0;
  }
}
