package io.defradb.http;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the first chunk of a stream before the response begins. A failure then reaches the client
 * with a status and its cause, while a later one can only truncate the stream.
 */
final class StartedStream implements StreamSource {
  private final StreamSource source;
  private final StreamBuffer firstChunk = new StreamBuffer();
  private @Nullable Progress firstProgress;

  /** Pulls once, and closes the source if that fails. */
  StartedStream(StreamSource source) {
    this.source = source;
    try {
      Progress progress = source.pull(firstChunk);
      // The source is not open yet, so it would miss what arrives until then.
      firstProgress = progress.kind() == Progress.Kind.WAIT ? Progress.MORE : progress;
    } catch (RuntimeException | Error failure) {
      source.close();
      throw failure;
    }
  }

  @Override
  public void open(Runnable wake) {
    source.open(wake);
  }

  @Override
  public boolean hasEnd() {
    return source.hasEnd();
  }

  @Override
  public Progress pull(StreamBuffer out) {
    Progress progress = firstProgress;
    if (progress == null) {
      return source.pull(out);
    }
    firstProgress = null;
    ByteBuffer chunk = firstChunk.take();
    out.write(chunk.array(), 0, chunk.remaining());
    return progress;
  }

  @Override
  public void close() {
    source.close();
  }
}
