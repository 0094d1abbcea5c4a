package io.defradb.client;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.api.PublicApi;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the documents in a node's streamed HTTP snapshot response, all as of one position
 * in the change feed ({@link #seq}). It reads ahead by one buffer at most. For one thread; closing
 * it ends the request.
 */
@PublicApi
public final class SnapshotStream<I> implements AutoCloseable {
  private final InputStream body;
  private final JsonParser lines;
  private final ChangeParser<I> parser;
  private final String feedId;
  private final long seq;
  private boolean isEnded;

  private SnapshotStream(InputStream body, JsonParser lines, ImageReader<I> images)
      throws IOException {
    this.body = body;
    this.lines = lines;
    this.parser = new ChangeParser<>(images);
    if (lines.nextToken() != JsonToken.START_OBJECT) {
      throw new IOException("the first line is not an object");
    }
    String feed = "";
    long number = 0;
    for (String name = lines.nextFieldName(); name != null; name = lines.nextFieldName()) {
      lines.nextToken();
      switch (name) {
        case "feedId" -> feed = lines.getText();
        case "seq" -> number = lines.getLongValue();
        default -> lines.skipChildren();
      }
    }
    this.feedId = feed;
    this.seq = number;
  }

  /** Opens a stream. Closes {@code body} if it does not begin like a snapshot. */
  static <I> SnapshotStream<I> open(ObjectMapper json, InputStream body, ImageReader<I> images) {
    try {
      return new SnapshotStream<>(body, json.getFactory().createParser(body), images);
    } catch (IOException e) {
      DefraException failure = truncated(e);
      try {
        body.close();
      } catch (IOException unclosed) {
        failure.addSuppressed(unclosed);
      }
      throw failure;
    }
  }

  public String feedId() {
    return feedId;
  }

  /** Returns the feed position of these documents. */
  public long seq() {
    return seq;
  }

  /**
   * Returns the next document, with an image after, or before if it was deleted; {@code null} at
   * the end, also at later calls.
   *
   * @throws DefraException UNAVAILABLE if the stream was truncated: continue after the last
   *     document
   */
  public @Nullable Change<I> next() {
    if (isEnded) {
      return null;
    }
    try {
      if (lines.nextToken() != JsonToken.START_OBJECT) {
        throw truncated(null);
      }
      Change<I> line = parser.entry(lines);
      isEnded = line.docId().isEmpty(); // only the last line has none
      return isEnded ? null : line;
    } catch (IOException e) {
      throw truncated(e);
    }
  }

  private static DefraException truncated(@Nullable IOException e) {
    return new DefraException(ErrorCode.UNAVAILABLE, "the snapshot was truncated", e);
  }

  @Override
  public void close() {
    try {
      body.close();
    } catch (IOException e) {
      throw truncated(e);
    }
  }
}
