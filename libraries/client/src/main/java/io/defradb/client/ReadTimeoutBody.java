package io.defradb.client;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Adds a read timeout to an HTTP response body by closing the stream when one read blocks too long.
 * A node that hangs neither sends more nor ends the response. For one reader.
 */
final class ReadTimeoutBody extends FilterInputStream {
  private static final long NOBODY_WAITS = 0;

  private final Duration patience;
  private final Executor later;
  private volatile long waitingSince = NOBODY_WAITS;
  private volatile boolean isClosed;

  ReadTimeoutBody(InputStream body, Duration patience) {
    super(body);
    this.patience = patience;
    this.later =
        CompletableFuture.delayedExecutor(
            Math.max(1, patience.toMillis() / 2), TimeUnit.MILLISECONDS);
    later.execute(this::look);
  }

  private void look() {
    long since = waitingSince;
    if (isClosed) {
      return;
    }
    if (since != NOBODY_WAITS && System.nanoTime() - since > patience.toNanos()) {
      try {
        close();
      } catch (IOException e) {
        return; // the reader gets an exception in any case
      }
    } else {
      later.execute(this::look);
    }
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    waitingSince = System.nanoTime() | 1;
    try {
      return super.read(bytes, offset, length);
    } finally {
      waitingSince = NOBODY_WAITS;
    }
  }

  @Override
  public void close() throws IOException {
    isClosed = true;
    super.close();
  }
}
