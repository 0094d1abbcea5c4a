package io.defradb.libp2p.quic;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.quic.QuicTokenHandler;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.IntSupplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Issues and validates QUIC retry tokens, by which a client proves that it owns its IP address (RFC
 * 9000, section 8.1.2). The client receives a token at the address from which it sends and repeats
 * its first packet with it. So no memory is used for clients with forged addresses. Needed only
 * while many handshakes are pending, because it costs a round trip.
 *
 * <pre>
 * expiry 8 | HMAC-SHA-256 of expiry, connection ID, port and IP address, 16 | connection ID
 * </pre>
 */
final class AddressTokens implements QuicTokenHandler {
  /** Pending handshakes from which on clients need a token. */
  private static final int PENDING_MAX = 16;

  private static final Duration VALID = Duration.ofSeconds(15);
  private static final int MAC_BYTES = 16;
  private static final int HEAD_BYTES = Long.BYTES + MAC_BYTES;
  private static final int CONNECTION_ID_BYTES_MAX = 20;
  private static final String ALGORITHM = "HmacSHA256";
  private static final int KEY_BYTES = 32;
  private static final int INVALID = -1;

  private final IntSupplier pending;
  private final SecretKeySpec key;

  /** Creates a handler with a key of its own. {@code pending} returns the unfinished handshakes. */
  AddressTokens(SecureRandom random, IntSupplier pending) {
    this.pending = pending;
    byte[] secret = new byte[KEY_BYTES];
    random.nextBytes(secret);
    this.key = new SecretKeySpec(secret, ALGORITHM);
  }

  @Override
  public boolean writeToken(ByteBuf out, ByteBuf connectionId, InetSocketAddress client) {
    if (pending.getAsInt() < PENDING_MAX) {
      return false;
    }
    long expiry = System.nanoTime() + VALID.toNanos();
    byte[] id = bytes(connectionId);
    out.writeLong(expiry).writeBytes(mac(expiry, id, client)).writeBytes(id);
    return true;
  }

  @Override
  public int validateToken(ByteBuf token, InetSocketAddress client) {
    if (token.readableBytes() <= HEAD_BYTES) {
      return INVALID;
    }
    long expiry = token.readLong();
    byte[] mac = new byte[MAC_BYTES];
    token.readBytes(mac);
    boolean isValid =
        MessageDigest.isEqual(mac, mac(expiry, bytes(token), client))
            && expiry - System.nanoTime() > 0;
    return isValid ? HEAD_BYTES : INVALID;
  }

  @Override
  public int maxTokenLength() {
    return HEAD_BYTES + CONNECTION_ID_BYTES_MAX;
  }

  private static byte[] bytes(ByteBuf buffer) {
    byte[] bytes = new byte[buffer.readableBytes()];
    buffer.getBytes(buffer.readerIndex(), bytes);
    return bytes;
  }

  private byte[] mac(long expiry, byte[] connectionId, InetSocketAddress client) {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(key);
      mac.update(ByteBuffer.allocate(Long.BYTES).putLong(expiry).array());
      mac.update((byte) connectionId.length);
      mac.update(connectionId);
      mac.update((byte) (client.getPort() >> 8));
      mac.update((byte) client.getPort());
      mac.update(client.getAddress().getAddress());
      return Arrays.copyOf(mac.doFinal(), MAC_BYTES);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java platform has HMAC-SHA-256", e);
    }
  }
}
