package io.defradb.embedded;

import io.defradb.api.PublicApi;

/** A choice of {@link EmbeddedDatabase#exportTo} and {@link EmbeddedDatabase#importFrom}. */
@PublicApi
public enum BackupOption {
  /**
   * Uses only the current values, without commits: for a Go node, for other types, or for a file
   * that was edited. The import creates new documents, which peers do not recognize.
   */
  VALUES_ONLY,

  /**
   * Accepts that something is left out, such as evicted documents or those of other owners, and
   * logs it. Messages call this option {@code --partial}.
   */
  PARTIAL
}
