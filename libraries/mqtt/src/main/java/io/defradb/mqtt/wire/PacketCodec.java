package io.defradb.mqtt.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.mqtt.MqttDecoder;
import io.netty.handler.codec.mqtt.MqttEncoder;
import io.netty.handler.codec.mqtt.MqttMessage;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.ProtocolException;
import java.util.Arrays;
import java.util.List;

/**
 * Reads and writes the packets of one connection with Netty's codec. It reads only the beginning of
 * a large packet, so that a message beyond the limit can be rejected and acknowledged. Not
 * thread-safe.
 */
final class PacketCodec implements AutoCloseable {
  static final int BYTES_MAX = 1 << 20;

  private static final int CONNACK = 0x20;

  /** A broker without version 5 rejects it in the form of its own version. */
  private static final byte[] OTHER_VERSION = {0, 1};

  private final EmbeddedChannel channel =
      new EmbeddedChannel(new MqttDecoder(2 * BYTES_MAX), MqttEncoder.INSTANCE);

  /** A packet, which the caller releases, and the number of bytes that are missing at its end. */
  record Read(MqttMessage message, int skipped) {}

  PacketCodec() {
    channel.config().setAllocator(new UnpooledByteBufAllocator(false));
  }

  /** Reads the rest of a packet after its first byte. */
  Read read(int first, DataInputStream in) throws IOException {
    int length = 0;
    for (int shift = 0, digit = 0x80; digit >= 0x80; shift += 7) {
      if (shift > 21) {
        throw malformed();
      }
      digit = in.readUnsignedByte();
      length |= (digit & 0x7f) << shift;
    }
    byte[] body = new byte[Math.min(length, BYTES_MAX)];
    in.readFully(body);
    in.skipNBytes(length - body.length);
    if (first == CONNACK && Arrays.equals(body, OTHER_VERSION)) {
      throw new ProtocolException(BrokerErrors.OTHER_VERSION);
    }
    ByteBuf packet = Unpooled.buffer(body.length + 5).writeByte(first);
    int rest = body.length;
    for (; rest >= 0x80; rest >>= 7) {
      packet.writeByte(rest | 0x80);
    }
    channel.writeInbound(packet.writeByte(rest).writeBytes(body));
    MqttMessage message = channel.readInbound();
    if (message == null || message.decoderResult().isFailure()) {
      throw malformed();
    }
    return new Read(message, length - body.length);
  }

  private static ProtocolException malformed() {
    return new ProtocolException("it has sent a packet that is not valid MQTT");
  }

  byte[] encode(List<MqttMessage> messages) {
    var out = new ByteArrayOutputStream();
    channel.writeOutbound(messages.toArray());
    for (ByteBuf part = channel.readOutbound(); part != null; part = channel.readOutbound()) {
      out.writeBytes(ByteBufUtil.getBytes(part));
      part.release();
    }
    return out.toByteArray();
  }

  @Override
  public void close() {
    channel.finishAndReleaseAll();
  }
}
