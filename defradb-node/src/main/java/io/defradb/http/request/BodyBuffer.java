package io.defradb.http.request;

import io.defradb.heap.BodyWeight;
import io.defradb.heap.HeapShare;
import io.netty.buffer.ByteBuf;
import java.util.Arrays;

/**
 * Accumulates the chunks of an HTTP request body in memory, enforcing the body size limit and the
 * memory budget that all requests share.
 */
public final class BodyBuffer {
  private static final int FIRST_BYTES_MAX = 64 * 1024;

  private final int bytesMax;
  private final int announced;
  private final HeapShare memory;
  private final BodyWeight weight = new BodyWeight();
  private byte[] bytes;
  private int length;
  private int weighed;
  private ReceivedRequest.Fault fault = ReceivedRequest.Fault.NONE;

  /**
   * @param announced the Content-Length, 0 = none
   */
  public BodyBuffer(long announced, int bytesMax, HeapShare memory) {
    this.bytesMax = bytesMax;
    this.announced = (int) Math.min(announced, bytesMax);
    this.memory = memory;
    this.bytes = new byte[Math.min(this.announced, FIRST_BYTES_MAX)];
    if (announced > bytesMax) {
      fault = ReceivedRequest.Fault.TOO_LARGE;
    }
  }

  public ReceivedRequest.Fault fault() {
    return fault;
  }

  public int length() {
    return length;
  }

  public HeapShare memory() {
    return memory;
  }

  /** Returns the extra memory that processing the body needs; none for a short body. */
  BodyWeight weight() {
    return weight;
  }

  public void add(ByteBuf part) {
    int count = part.readableBytes();
    if (fault != ReceivedRequest.Fault.NONE || count == 0) {
      return;
    }
    if (length + (long) count > bytesMax) {
      fault = ReceivedRequest.Fault.TOO_LARGE;
      return;
    }
    int size = bytes.length - length < count ? larger(length + count) : bytes.length;
    if (!memory.holdBody(size)) {
      fault = ReceivedRequest.Fault.NO_ROOM;
      return;
    }
    if (size > bytes.length) {
      bytes = Arrays.copyOf(bytes, size);
    }
    part.readBytes(bytes, length, count);
    length += count;
    if (length > HeapShare.FREE_BYTES) {
      weight.add(bytes, weighed, length - weighed);
      weighed = length;
    }
  }

  /**
   * Returns the next buffer size: doubled, but at most the announced length, which avoids a final
   * copy.
   */
  private int larger(int needed) {
    long doubled = Math.min(2L * bytes.length, announced > 0 ? announced : bytesMax);
    return (int) Math.max(needed, doubled);
  }

  byte[] toBytes() {
    return bytes.length == length ? bytes : Arrays.copyOf(bytes, length);
  }
}
