package io.defradb.http.dispatch;

import io.defradb.http.StreamBuffer;
import io.defradb.http.StreamSource;
import java.util.function.BooleanSupplier;

/**
 * Truncates a streamed response when an administrator cancels it, and before it sends more data to
 * a caller whose API key is revoked or whose roles have changed.
 */
final class RevocableStream implements StreamSource {
  private final StreamSource source;
  private final BooleanSupplier isLoginCurrent;
  private volatile Runnable wake = () -> {};
  private volatile boolean isCancelled;
  private volatile boolean hasObeyedCancel;

  RevocableStream(StreamSource source, BooleanSupplier isLoginCurrent) {
    this.source = source;
    this.isLoginCurrent = isLoginCurrent;
  }

  /** Ends the stream. Any thread may call this. */
  void cancel() {
    isCancelled = true;
    wake.run();
  }

  boolean hasObeyedCancel() {
    return hasObeyedCancel;
  }

  @Override
  public void open(Runnable wake) {
    this.wake = wake;
    source.open(wake);
  }

  @Override
  public boolean hasEnd() {
    return source.hasEnd();
  }

  @Override
  public Progress pull(StreamBuffer out) {
    if (isCancelled) {
      hasObeyedCancel = true;
      return Progress.CUT;
    }
    return isLoginCurrent.getAsBoolean() ? source.pull(out) : Progress.CUT;
  }

  @Override
  public void close() {
    source.close();
  }
}
