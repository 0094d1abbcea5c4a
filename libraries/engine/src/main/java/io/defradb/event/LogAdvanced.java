package io.defradb.event;

/**
 * An in-process event that announces that the node's change log has grown to the sequence number
 * {@code lastSeq}. All entries up to it are stored and readable. After a change of the collections
 * alone, the number is the same as before.
 */
public record LogAdvanced(long lastSeq) {}
