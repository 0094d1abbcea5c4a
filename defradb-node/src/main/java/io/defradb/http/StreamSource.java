package io.defradb.http;

/**
 * Produces the body of a streamed HTTP response, such as server-sent events, one chunk each time
 * the server pulls. The server pulls at the client's pace, so a slow client costs one buffer and no
 * thread. Workers call it one at a time, with memory visible from one call to the next; only {@code
 * wake} may be called by any thread.
 */
public interface StreamSource extends AutoCloseable {

  /** The result of a pull, which determines when the server pulls again. */
  record Progress(Kind kind, long waitMillisMax) {
    public enum Kind {
      /** Pull again when the client has received these bytes. */
      MORE,
      /** No data: pull when woken, and after {@code waitMillisMax} at the latest. */
      WAIT,
      /** The stream is complete. */
      END,
      /** The stream ends incomplete: the connection is closed. */
      CUT
    }

    public static final Progress MORE = new Progress(Kind.MORE, 0);
    public static final Progress END = new Progress(Kind.END, 0);

    public static final Progress CUT = new Progress(Kind.CUT, 0);

    /** Waits indefinitely for a wake-up. */
    public static final Progress WAIT = new Progress(Kind.WAIT, Long.MAX_VALUE);

    public static Progress waitAtMost(long millis) {
      return new Progress(Kind.WAIT, millis);
    }
  }

  /**
   * Prepares the stream before the first pull. Register {@code wake} before looking for data, so
   * that none is missed.
   *
   * @param wake cheap, never blocks, harmless if there is no new data
   */
  default void open(Runnable wake) {}

  /**
   * Returns whether the stream ends by itself, soon. Any other stream is cancelled when the client
   * closes its side, because most such clients have disconnected.
   */
  default boolean hasEnd() {
    return false;
  }

  /**
   * Returns whether the stream continues after the caller's token has expired. Only the progress of
   * an operation that was admitted may do so; a stream that shows data must not.
   */
  default boolean outlivesToken() {
    return false;
  }

  /**
   * Writes the next bytes into {@code out}, which is empty. It should stop soon after {@code
   * out.isFull()}. An exception truncates the stream.
   */
  Progress pull(StreamBuffer out);

  /** Releases resources when the stream has ended or the client has disconnected. Called once. */
  @Override
  void close();
}
