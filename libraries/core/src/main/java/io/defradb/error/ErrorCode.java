package io.defradb.error;

import io.defradb.api.PublicApi;

/**
 * Stable identifiers of errors in logs, metrics and HTTP responses. New ones may be added; existing
 * ones are never renamed or reused.
 *
 * <p>A code identifies the kind of failure. Users read the text of the exception, because one code
 * can have several texts.
 */
@PublicApi
public enum ErrorCode {
  // Missing, or not visible to the caller.
  COLLECTION_NOT_FOUND(Category.NOT_FOUND),
  DOCUMENT_NOT_FOUND(Category.NOT_FOUND),
  SCHEMA_NOT_FOUND(Category.NOT_FOUND),
  INDEX_NOT_FOUND(Category.NOT_FOUND),
  TXN_NOT_FOUND(Category.NOT_FOUND),
  BLOCK_NOT_FOUND(Category.NOT_FOUND),
  KEY_NOT_FOUND(Category.NOT_FOUND),

  // The request is invalid; a retry fails again.
  INVALID_ARGUMENT(Category.INVALID),
  INVALID_JSON(Category.INVALID),
  INVALID_CBOR(Category.INVALID),
  INVALID_CID(Category.INVALID),
  INVALID_DOC_ID(Category.INVALID),
  INVALID_VALUE(Category.INVALID),
  INVALID_SCHEMA(Category.INVALID),
  INVALID_PATCH(Category.INVALID),
  INVALID_REQUEST(Category.INVALID),
  INVALID_INDEX(Category.INVALID),
  INVALID_CONFIG(Category.INVALID),
  INVALID_KEY(Category.INVALID),
  FIELD_NOT_FOUND(Category.INVALID),
  UNSUPPORTED(Category.INVALID),
  READ_ONLY_TXN(Category.INVALID),

  // The request is valid but conflicts with existing data.
  DOCUMENT_EXISTS(Category.REFUSED),
  DOCUMENT_DELETED(Category.REFUSED),
  KEY_DELETED(Category.REFUSED),
  DOCUMENT_EVICTED(Category.REFUSED),
  DOCUMENT_ERASED(Category.REFUSED),
  UNIQUE_VIOLATION(Category.REFUSED),
  NEGATIVE_COUNTER(Category.REFUSED),
  POSITION_MISMATCH(Category.REFUSED),
  /** An operation of a fleet needs a confirmation, because it can strand undelivered writes. */
  STRANDS_DATA(Category.REFUSED),
  FEED_GONE(Category.GONE),
  FORBIDDEN(Category.FORBIDDEN),
  /** The roles of the caller do not include a collection. */
  MISSING_ROLE(Category.FORBIDDEN),
  FOREIGN_PAGE(Category.FORBIDDEN),
  TOO_LARGE(Category.TOO_LARGE),

  // The caller should retry.
  TXN_CONFLICT(Category.RETRY),
  BUSY(Category.RETRY),
  UNAVAILABLE(Category.RETRY),

  // Caused by another node or the network.
  PEER_UNREACHABLE(Category.RETRY),
  PEER_TIMEOUT(Category.RETRY),
  PEER_CLOSED(Category.RETRY),
  STREAM_RESET(Category.RETRY),
  PROTOCOL_NOT_SPOKEN(Category.REFUSED),
  PEER_FAULT(Category.REFUSED),
  NOT_DELIVERED(Category.REFUSED),
  NOT_ADMITTED(Category.FORBIDDEN),

  // The caller does not cause these errors.
  STORAGE_FULL(Category.INTERNAL),
  STORAGE_FAILED(Category.INTERNAL),
  STORAGE_LOCKED(Category.INTERNAL),
  FOREIGN_STORE(Category.INTERNAL),
  NEWER_STORE(Category.INTERNAL),
  CORRUPT(Category.INTERNAL),
  BLOCK_CID_MISMATCH(Category.INTERNAL),
  SIGNATURE_INVALID(Category.INVALID),
  DECRYPTION_FAILED(Category.INTERNAL),
  ENCRYPTION_KEY_MISMATCH(Category.INTERNAL),
  ADDRESS_IN_USE(Category.INTERNAL),
  INTERNAL(Category.INTERNAL);

  /**
   * The possible reaction of the caller. HTTP, CLI and connectors map the category, not the code.
   */
  public enum Category {
    NOT_FOUND,
    INVALID,
    REFUSED,
    GONE,
    FORBIDDEN,
    TOO_LARGE,
    RETRY,
    INTERNAL;

    /**
     * Returns whether the same request may succeed later. This includes internal errors, because a
     * broken node may be repaired by then.
     */
    public boolean isRetryable() {
      return this == RETRY || this == INTERNAL;
    }
  }

  private final Category category;

  ErrorCode(Category category) {
    this.category = category;
  }

  public Category category() {
    return category;
  }

  /** Returns whether the store is full, has failed or is damaged. */
  public boolean isStoreFailure() {
    return this == STORAGE_FULL || this == STORAGE_FAILED || this == CORRUPT;
  }
}
