package io.defradb.embedded;

import io.defradb.api.PublicApi;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;

/**
 * Thrown if a transaction was discarded because others changed the same documents at the same time.
 * Repeat the whole transaction: it can succeed on the new state.
 */
@PublicApi
public final class TransactionConflictException extends DefraException {
  private static final long serialVersionUID = 1L;

  private TransactionConflictException(DefraException conflict) {
    super(ErrorCode.TXN_CONFLICT, conflict.text(), conflict.context(), conflict.getCause());
  }

  /** Returns the exception of this type for a conflict, and any other failure as it is. */
  static DefraException translate(DefraException failure) {
    return failure.code() == ErrorCode.TXN_CONFLICT
        ? new TransactionConflictException(failure)
        : failure;
  }
}
