package io.defradb.acp;

/**
 * The database's extension point for document access control, which gives each transaction its
 * permission checker ({@link DocumentAccess}). Safe for use by many threads.
 */
@FunctionalInterface
public interface AccessControl {
  /** Grants every permission; used while access control is disabled. */
  AccessControl OPEN = store -> DocumentAccess.OPEN;

  /** Returns the permissions as one transaction sees them. */
  DocumentAccess within(AccessStore store);

  /** Returns the replicated rights as one transaction sees them. Throws UNSUPPORTED without any. */
  default RightsStore rights(AccessSnapshot store, RightsStore.Listener listener) {
    throw DocumentAccess.notAvailable();
  }
}
