package io.defradb.client;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow.Subscription;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * An {@code InputStream} with a deadline, through which the DefraDB client reads an HTTP response
 * body while it is still arriving. It is a body subscriber for the JDK's HTTP client. Received
 * parts are buffered in memory. For one reader. An interrupt ends its wait, which the JDK's own
 * body stream does not support. Read it to its end, or the connection cannot be reused.
 */
final class StreamingBody extends InputStream implements BodySubscriber<InputStream> {
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  /** The received parts; an empty one marks the end. */
  private final BlockingQueue<ByteBuffer> parts = new LinkedBlockingQueue<>();

  private final CompletableFuture<Subscription> subscription = new CompletableFuture<>();
  private final long deadline;
  private volatile @Nullable Throwable failure;
  private ByteBuffer part = NOTHING;
  private boolean isEnded;

  /**
   * @param deadline in terms of {@link System#nanoTime}
   */
  StreamingBody(long deadline) {
    this.deadline = deadline;
  }

  @Override
  public CompletionStage<InputStream> getBody() {
    return CompletableFuture.completedFuture(this);
  }

  @Override
  public void onSubscribe(Subscription subscription) {
    this.subscription.complete(subscription);
    subscription.request(Long.MAX_VALUE);
  }

  @Override
  public void onNext(List<ByteBuffer> arrived) {
    for (ByteBuffer next : arrived) {
      if (next.hasRemaining()) {
        parts.add(next);
      }
    }
  }

  @Override
  public void onError(Throwable failure) {
    this.failure = failure;
    parts.add(NOTHING);
  }

  @Override
  public void onComplete() {
    parts.add(NOTHING);
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    if (!isEnded && !part.hasRemaining()) {
      part = await();
      isEnded = !part.hasRemaining();
    }
    if (isEnded) {
      Throwable cause = failure;
      if (cause != null) {
        throw new IOException(cause.getMessage(), cause);
      }
      return -1;
    }
    int count = Math.min(length, part.remaining());
    part.get(bytes, offset, count);
    return count;
  }

  private ByteBuffer await() throws IOException {
    try {
      ByteBuffer next = parts.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
      if (next == null) {
        throw new HttpTimeoutException("the response did not end in time");
      }
      return next;
    } catch (InterruptedException e) {
      throw new InterruptedIOException(e.getMessage());
    }
  }

  /** Cancels the request if the body is incomplete. */
  @Override
  public void close() {
    if (!isEnded) {
      isEnded = true;
      var unused = subscription.thenAccept(Subscription::cancel);
    }
  }
}
