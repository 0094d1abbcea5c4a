package io.defradb.http.websocket;

import io.defradb.document.JsonWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;

/** Encodes the messages of the server. Results are wrapped, not copied. */
final class ServerMessages {
  private static final ByteBuf ERRORS = ascii("{\"errors\":");

  private ServerMessages() {}

  static ByteBuf acknowledgement() {
    return ascii("{\"type\":\"connection_ack\"}");
  }

  /** Returns the response to a ping, with the ping's payload unless that is empty. */
  static ByteBuf pong(byte[] payload) {
    return payload.length == 0
        ? ascii("{\"type\":\"pong\"}")
        : Unpooled.wrappedBuffer(
            ascii("{\"type\":\"pong\",\"payload\":"), Unpooled.wrappedBuffer(payload), ascii("}"));
  }

  /** Returns whether a result has only errors, and so ends its operation. */
  static boolean isFailure(ByteBuf result) {
    int length = ERRORS.readableBytes();
    return result.readableBytes() > length
        && ByteBufUtil.equals(result, result.readerIndex(), ERRORS, 0, length);
  }

  static ByteBuf next(String id, ByteBuf result) {
    return Unpooled.wrappedBuffer(head(id, "next"), result, ascii("}"));
  }

  /** Returns the message for a result that {@link #isFailure}. */
  static ByteBuf error(String id, ByteBuf failure) {
    // The list of errors is followed by the brace that the message needs, too.
    return Unpooled.wrappedBuffer(head(id, "error"), failure.skipBytes(ERRORS.readableBytes()));
  }

  /** Returns the message for one error; {@code code} may be empty. */
  static ByteBuf error(String id, String message, String code) {
    JsonWriter json = begin(id, "error").name("payload").beginArray();
    json.beginObject().name("message").string(message);
    if (!code.isEmpty()) {
      json.name("extensions").beginObject().name("code").string(code).endObject();
    }
    return Unpooled.wrappedBuffer(json.endObject().endArray().endObject().toBytes());
  }

  static ByteBuf complete(String id) {
    return Unpooled.wrappedBuffer(begin(id, "complete").endObject().toBytes());
  }

  private static ByteBuf head(String id, String type) {
    return Unpooled.wrappedBuffer(begin(id, type).name("payload").toBytes());
  }

  private static JsonWriter begin(String id, String type) {
    return new JsonWriter().beginObject().name("id").string(id).name("type").string(type);
  }

  private static ByteBuf ascii(String text) {
    return Unpooled.wrappedBuffer(text.getBytes(StandardCharsets.US_ASCII));
  }
}
