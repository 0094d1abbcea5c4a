package io.defradb.http.endpoint.graphql;

import io.defradb.document.JsonWriter;
import io.defradb.http.Operation;
import io.defradb.http.StreamBuffer;
import org.jspecify.annotations.Nullable;

/** The framing of a subscription's results. */
enum EventFormat {
  /** Server-sent events without a name, as the Go node sends them. */
  PLAIN(ResponseFormat.PLAIN, "data: ", "\n\n", ""),
  /** The server-sent events of {@code graphql-sse}. */
  NAMED(ResponseFormat.EVENTS, "event: next\ndata: ", "\n\n", "event: complete\ndata:\n\n"),
  /** One line for each message of a WebSocket. */
  LINES(ResponseFormat.LINES, "", "\n", "");

  final String before;
  final String end;
  private final ResponseFormat errors;
  private final String after;

  EventFormat(ResponseFormat errors, String before, String after, String end) {
    this.errors = errors;
    this.before = before;
    this.after = after;
    this.end = end;
  }

  String contentType() {
    return this == LINES ? Operation.GRAPHQL_LINES : Operation.EVENT_STREAM;
  }

  /** Writes a result, and empties it. */
  void write(JsonWriter result, @Nullable String cursor, StreamBuffer out) {
    if (this == NAMED && cursor != null) {
      out.write("id: " + cursor + "\n");
    }
    out.write(before).write(result).write(after);
  }

  /** Writes the error that ends a stream. */
  void writeEnd(Failure failure, StreamBuffer out) {
    write(failure.json(errors), null, out);
    out.write(end);
  }

  /** Writes what keeps a quiet connection open. A WebSocket has pings for that. */
  void writeKeepAlive(StreamBuffer out) {
    if (this != LINES) {
      out.write(": keep-alive\n\n");
    }
  }
}
