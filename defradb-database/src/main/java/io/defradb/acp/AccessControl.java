package io.defradb.acp;

/**
 * Provides each transaction with the {@link DocumentAccess} that checks and changes document
 * permissions. Safe for use by many threads.
 */
@FunctionalInterface
public interface AccessControl {
  /** Grants every permission; used while access control is disabled. */
  AccessControl OPEN = store -> DocumentAccess.OPEN;

  /** Returns the permissions as one transaction sees them. */
  DocumentAccess within(AccessStore store);
}
