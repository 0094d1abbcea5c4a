package io.defradb.replication.gate.changes;

/**
 * Describes how much of a collection a client keeps before it evicts documents.
 *
 * @param bytes the estimated bytes of its documents; 0 = no limit
 * @param seconds the age at which it evicts; 0 = none
 */
public record Room(long bytes, long seconds) {
  public static final Room UNLIMITED = new Room(0, 0);
}
