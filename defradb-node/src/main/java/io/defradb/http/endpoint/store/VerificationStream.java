package io.defradb.http.endpoint.store;

import io.defradb.db.verify.Finding;
import io.defradb.db.verify.Observer;
import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.StreamBuffer;
import io.defradb.http.StreamSource;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Streams a check of the store as JSON lines: findings, the progress once per second, and a last
 * line with {@code done} or {@code error}. The check waits for a slow client, and ends when the
 * client disconnects.
 */
final class VerificationStream implements StreamSource, Observer {
  private static final int QUEUED_MAX = 256;
  private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long STALL_SECONDS_MAX = 300;

  private final BlockingQueue<JsonWriter> lines = new ArrayBlockingQueue<>(QUEUED_MAX);
  private volatile Runnable wake = () -> {};
  private volatile @Nullable JsonWriter last;
  private volatile boolean isClosed;
  private long reportedNanos = System.nanoTime();
  private long findings;

  /** Begins the check. */
  static VerificationStream begin(StoreControl store, long bytesPerSecond) {
    var stream = new VerificationStream();
    var _ =
        store.verify(stream, bytesPerSecond).whenComplete((done, failure) -> stream.end(failure));
    return stream;
  }

  @Override
  public void found(Finding finding) {
    findings++;
    var line = new JsonWriter().beginObject().name("kind").string(finding.kind().label());
    send(line.name("subject").string(finding.subject()).name("detail").string(finding.detail()));
  }

  @Override
  public void progress(String step, long items) {
    if (isClosed || System.nanoTime() - reportedNanos >= PROGRESS_NANOS) {
      reportedNanos = System.nanoTime();
      send(new JsonWriter().beginObject().name("step").string(step).name("items").number(items));
    }
  }

  /** Has the form of a step, because clients take every other line for a finding. */
  @Override
  public void skippedValues(String type) {
    send(
        new JsonWriter()
            .beginObject()
            .name("step")
            .string("types")
            .name("items")
            .number(1L)
            .name("skippedValues")
            .string(type));
  }

  private void send(JsonWriter line) {
    try {
      if (isClosed || !lines.offer(line.endObject(), STALL_SECONDS_MAX, TimeUnit.SECONDS)) {
        throw new DefraException(ErrorCode.UNAVAILABLE, "the client does not read the results");
      }
      wake.run();
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new CancellationException();
    }
  }

  private void end(@Nullable Throwable failure) {
    var line = new JsonWriter().beginObject();
    if (failure == null) {
      line.name("done").bool(true).name("findings").number(findings);
    } else {
      Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
      line.name("error")
          .string(
              cause instanceof DefraException
                  ? String.valueOf(cause.getMessage())
                  : cause.toString());
    }
    last = line.endObject();
    wake.run();
  }

  @Override
  public void open(Runnable onLine) {
    wake = onLine;
  }

  @Override
  public boolean outlivesToken() {
    return true;
  }

  @Override
  public Progress pull(StreamBuffer out) {
    JsonWriter end = last;
    JsonWriter line = lines.poll();
    if (line != null) {
      out.write(line).write("\n");
      return Progress.MORE;
    }
    if (end == null) {
      return Progress.WAIT;
    }
    out.write(end).write("\n");
    return Progress.END;
  }

  @Override
  public void close() {
    isClosed = true;
    lines.clear();
  }
}
