package io.defradb.http.endpoint.changes;

import io.defradb.http.StreamBuffer;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The formats that delimit JSON entries in a streamed HTTP response of the change feed:
 * newline-delimited JSON or server-sent events.
 */
enum Framing {
  /** One value per line. */
  LINES {
    @Override
    void begin(StreamBuffer out, String feedId, long seq, @Nullable Instant time) {}

    @Override
    void end(StreamBuffer out) {
      out.write("\n");
    }
  },
  /** Server-sent events, whose ID is the position to resume from: feed, number and time. */
  EVENTS {
    @Override
    void begin(StreamBuffer out, String feedId, long seq, @Nullable Instant time) {
      out.write("id: ").write(feedId).write(":").write(Long.toString(seq));
      out.write(time == null ? "" : ":" + time).write("\ndata: ");
    }

    @Override
    void end(StreamBuffer out) {
      out.write("\n\n");
    }
  };

  /**
   * Writes what precedes a value.
   *
   * @param time time of the entry {@code seq}; {@code null} = unknown
   */
  abstract void begin(StreamBuffer out, String feedId, long seq, @Nullable Instant time);

  abstract void end(StreamBuffer out);
}
