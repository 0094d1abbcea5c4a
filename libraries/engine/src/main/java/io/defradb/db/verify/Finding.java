package io.defradb.db.verify;

import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import java.util.Locale;

/**
 * Damage of a store.
 *
 * @param subject a file, a column family, or a collection with a DocID
 */
public record Finding(Kind kind, String subject, String detail) {
  /** The kinds of damage. */
  public enum Kind {
    FILE,
    /** Stored entries cannot be read or decrypted. */
    ENTRY,
    /** A block, its signature or its location. */
    BLOCK,
    /** A document lacks a part of its history. */
    HISTORY,
    /** A document's values or heads differ from its history. */
    DOCUMENT,
    INDEX,
    /** Data that a repair has not recovered. */
    LOST,
    /**
     * An intact document breaks a rule that a write checks, as after concurrent writes of peers.
     */
    RULE;

    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Creates a finding about a document. */
  public static Finding of(Kind kind, CollectionVersion collection, DocId docId, String detail) {
    return new Finding(kind, collection.name() + " " + docId.text(), detail);
  }

  @Override
  public String toString() {
    return kind.label() + " " + subject + ": " + detail;
  }
}
