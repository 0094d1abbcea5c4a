package io.defradb.libp2p.security.noise;

import io.defradb.crypto.ChaChaPoly;
import io.defradb.libp2p.security.LayeredPipe;
import io.defradb.libp2p.transport.Pipe;
import java.nio.ByteBuffer;

/**
 * Encrypts and decrypts the data of a libp2p connection after its Noise handshake. Messages have at
 * most 65535 bytes including the tag, each prefixed with its length in 2 big-endian bytes. Small
 * writes are buffered until the next flush.
 */
final class NoisePipe extends LayeredPipe {
  static final int LENGTH_BYTES = 2;
  static final int MESSAGE_BYTES_MAX = 65_535;
  private static final int PLAIN_BYTES_MAX = MESSAGE_BYTES_MAX - ChaChaPoly.TAG_BYTES;

  private final CipherState sending;
  private final CipherState receiving;
  private final NoiseBuffers buffers;
  private byte[] buffer = {};
  private int bufferedBytes;

  NoisePipe(Pipe below, CipherState sending, CipherState receiving, NoiseBuffers buffers) {
    super(below);
    this.sending = sending;
    this.receiving = receiving;
    this.buffers = buffers;
  }

  @Override
  public void write(byte[] array, int from, int length) {
    int at = from;
    int left = length;
    while (left > 0) {
      if (bufferedBytes == 0 && left >= PLAIN_BYTES_MAX) {
        send(array, at, PLAIN_BYTES_MAX);
        at += PLAIN_BYTES_MAX;
        left -= PLAIN_BYTES_MAX;
        continue;
      }
      if (bufferedBytes == 0) {
        buffer = buffers.plain();
      }
      int count = Math.min(left, PLAIN_BYTES_MAX - bufferedBytes);
      System.arraycopy(array, at, buffer, bufferedBytes, count);
      bufferedBytes += count;
      at += count;
      left -= count;
      if (bufferedBytes == PLAIN_BYTES_MAX) {
        sendBuffer();
      }
    }
  }

  private void sendBuffer() {
    if (bufferedBytes > 0) {
      send(buffer, 0, bufferedBytes);
      bufferedBytes = 0;
      buffers.release(buffer);
      buffer = new byte[0];
    }
  }

  private void send(byte[] plain, int from, int length) {
    int sealedBytes = length + ChaChaPoly.TAG_BYTES;
    byte[] message = buffers.sealed();
    message[0] = (byte) (sealedBytes >> 8);
    message[1] = (byte) sealedBytes;
    sending.seal(CipherState.NO_DATA, plain, from, length, message, LENGTH_BYTES);
    below.write(message, 0, LENGTH_BYTES + sealedBytes);
    buffers.release(message);
  }

  @Override
  public void flush() {
    sendBuffer();
    below.flush();
  }

  @Override
  public void data(ByteBuffer in) {
    while (in.remaining() >= LENGTH_BYTES) {
      int sealedBytes = in.getShort(in.position()) & 0xffff;
      if (in.remaining() < LENGTH_BYTES + sealedBytes) {
        return;
      }
      int from = in.arrayOffset() + in.position() + LENGTH_BYTES;
      in.position(in.position() + LENGTH_BYTES + sealedBytes);
      byte[] plain = buffers.plain();
      receiving.open(CipherState.NO_DATA, in.array(), from, sealedBytes, plain, 0);
      input.offer(ByteBuffer.wrap(plain, 0, sealedBytes - ChaChaPoly.TAG_BYTES));
      buffers.release(plain);
    }
  }
}
