package io.defradb.lens;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;

/**
 * Limits how many JSON objects a WebAssembly document transform (a lens) may emit, relative to the
 * number of its input objects. This stops modules that produce items endlessly. Not thread-safe.
 */
final class OutputItemLimiter {
  private final int madeMax;
  private long left;

  /** Creates a counter. {@code madeMax} items are allowed initially and for each input item. */
  OutputItemLimiter(int madeMax) {
    this.madeMax = madeMax;
    this.left = madeMax;
  }

  ItemSource given(ItemSource source) {
    return () -> {
      byte[] item = source.next();
      left += item == null ? 0 : madeMax;
      return item;
    };
  }

  ItemSource made(ItemSource module) {
    return () -> {
      byte[] item = module.next();
      if (item != null && --left < 0) {
        throw new DefraException(
            ErrorCode.TOO_LARGE, "lens produces too many items", "MaxOfEach", madeMax);
      }
      return item;
    };
  }
}
