package io.defradb.embedded.spi;

/**
 * Implements the sync of an embedded database that joins a fleet or belongs to one. It is found by
 * {@link java.util.ServiceLoader}, and its start may wait briefly for the hub of a token.
 */
public interface FleetProvider extends SyncProvider {}
