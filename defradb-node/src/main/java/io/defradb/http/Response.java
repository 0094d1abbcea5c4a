package io.defradb.http;

import io.defradb.document.JsonWriter;
import io.defradb.http.body.JsonRecords;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * The HTTP response that an endpoint returns: empty, buffered, streamed or completed
 * asynchronously.
 */
public sealed interface Response {

  /** The size above which a JSON body becomes a {@link LongJson}. */
  int LONG_BYTES = 128 * 1024;

  int status();

  /** Returns the size of the body as sent; 0 for a stream, whose length is unknown. */
  default long bytesOnWire() {
    return 0;
  }

  /** A response without a body: {@code Content-Length: 0}. */
  record Empty(int status) implements Response {}

  /** A successful response without a body, whose header {@code Location} names a new document. */
  record Created(String location) implements Response {
    @Override
    public int status() {
      return 200;
    }
  }

  /** A successful response without a body, with a header {@code Defra-Warning} for each warning. */
  record Warned(List<String> warnings) implements Response {
    public Warned {
      warnings = List.copyOf(warnings);
    }

    @Override
    public int status() {
      return 200;
    }
  }

  /**
   * A complete body: the first {@code length} bytes of {@code bytes}, which belong to the response
   * from then on. The server appends the final newline to JSON.
   */
  @SuppressWarnings("ArrayRecordComponent") // passed on, never compared
  record Buffered(int status, String contentType, byte[] bytes, int length) implements Response {
    public boolean isJson() {
      return contentType.equals(Operation.JSON);
    }

    @Override
    public long bytesOnWire() {
      return isJson() ? length + 1L : length;
    }
  }

  /** A JSON body that is too long for one array. */
  record LongJson(int status, List<ByteBuffer> parts, int length) implements Response {
    public LongJson {
      parts = List.copyOf(parts);
    }

    @Override
    public long bytesOnWire() {
      return length + 1L;
    }
  }

  /** A response with a complete body that caches must not store, because its GET changes data. */
  record Uncached(Response response) implements Response {
    @Override
    public int status() {
      return response.status();
    }

    @Override
    public long bytesOnWire() {
      return response.bytesOnWire();
    }
  }

  /**
   * A JSON response that is sent as another content type, between two ASCII strings.
   *
   * @param json a {@link Buffered} or {@link LongJson} response; its final newline precedes {@code
   *     after}
   * @param headers further headers; they replace the server's own
   */
  record Framed(
      String contentType, Map<String, String> headers, String before, Response json, String after)
      implements Response {
    public Framed {
      headers = Map.copyOf(headers);
    }

    @Override
    public int status() {
      return json.status();
    }

    @Override
    public long bytesOnWire() {
      return before.length() + json.bytesOnWire() + after.length();
    }
  }

  /**
   * A body that is pulled from {@code source} at the client's pace, always with status 200. The
   * server closes the source in every case.
   *
   * @param isInTransaction whether the source uses the request's transaction, which is then
   *     unavailable to other requests until the stream ends
   */
  record Streamed(String contentType, StreamSource source, boolean isInTransaction)
      implements Response {
    @Override
    public int status() {
      return 200;
    }
  }

  /**
   * An asynchronous response. The worker continues with other requests meanwhile; a failure of the
   * stage is handled as if it had been thrown. Not allowed within an explicit transaction.
   */
  record Async(CompletionStage<Response> answer) implements Response {
    @Override
    public int status() {
      throw new IllegalStateException("not answered yet");
    }
  }

  /** Returns a successful response without a body. */
  static Response empty() {
    return new Empty(200);
  }

  /** Returns a JSON response. The caller must not use {@code json} again. */
  static Response json(JsonWriter json) {
    return json(200, json);
  }

  static Response json(int status, JsonWriter json) {
    return json.length() <= LONG_BYTES
        ? new Buffered(status, Operation.JSON, json.unsafeArray(), json.length())
        : new LongJson(status, json.unsafeParts(), json.length());
  }

  /** Returns the response of a route that declares its body as a record. */
  static Response json(Record body) {
    return json(200, body);
  }

  static Response json(int status, Record body) {
    return json(status, JsonRecords.write(body));
  }

  static Response json(List<? extends Record> body) {
    return json(JsonRecords.write(body));
  }

  /** Returns an error in the plain form with a status other than the default. */
  static Response error(int status, String message) {
    return ErrorResponses.plain(status, message);
  }

  /** Returns a {@code text/plain} response. */
  static Response text(int status, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return new Buffered(status, "text/plain; charset=utf-8", bytes, bytes.length);
  }

  /** Returns a stream of server-sent events. */
  static Response events(StreamSource source, boolean isInTransaction) {
    return new Streamed(Operation.EVENT_STREAM, source, isInTransaction);
  }

  /** Returns any other stream, outside the request's transaction. */
  static Response stream(String contentType, StreamSource source) {
    return new Streamed(contentType, source, false);
  }

  /** Returns the response for a path without an endpoint. */
  static Response unknownPath() {
    return text(404, "404 page not found\n");
  }

  /** Returns the response for an unknown collection in a path: 404 without a body. */
  static Response notFound() {
    return new Empty(404);
  }
}
