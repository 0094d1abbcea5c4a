package io.defradb.objects;

import io.defradb.api.PublicApi;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;

/** Reports that an object was changed or deleted after it was read. Nothing was written. */
@PublicApi
public final class StaleObjectException extends DefraException {
  private static final long serialVersionUID = 1L;

  public StaleObjectException(String collection) {
    super(
        ErrorCode.INVALID_VALUE,
        "the object has changed since it was read; read it again",
        "Collection",
        collection);
  }
}
