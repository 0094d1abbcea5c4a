package io.defradb.libp2p.muxer.yamux;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.muxer.BufferedBytes;
import io.defradb.libp2p.muxer.HostResourceLimits;
import io.defradb.libp2p.muxer.MuxedStream;
import io.defradb.libp2p.muxer.Muxer;
import io.defradb.libp2p.muxer.yamux.YamuxFrame.FrameType;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.libp2p.transport.Pipe;
import io.defradb.libp2p.transport.PipeReader;
import io.defradb.libp2p.transport.TransferMeter;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Multiplexes libp2p streams over one connection with the yamux protocol: parses incoming frames
 * and sends the streams' data round-robin, one frame each. Payloads are passed to a stream's reader
 * in pieces as they arrive and never assembled, so the length of a frame costs no memory.
 *
 * <p>The memory that a malicious peer can occupy is bounded. The settings limit streams and unread
 * bytes; if the peer does not read more than {@link #CONTROLS_MAX} control frames, the session
 * ends. Used on the pipe's event loop only.
 */
final class YamuxSession implements Muxer, PipeReader {
  /**
   * Maximum payload of a sent data frame. With its header it fills a Noise message of 64 KiB
   * including the tag.
   */
  static final int PAYLOAD_BYTES_MAX = 65_519 - YamuxFrame.HEAD_BYTES;

  private static final int CONTROLS_MAX = 4096;
  private static final int NORMAL = 0;
  private static final int PROTOCOL_ERROR = 1;

  private final Pipe pipe;
  private final EventLoop loop;
  private final YamuxSettings settings;
  private final HostResourceLimits host;
  private final BufferedBytes buffered;
  private final Muxer.Listener listener;
  private final boolean isDialer;
  private final Map<Integer, YamuxStream> streams = new LinkedHashMap<>();
  private final Queue<YamuxStream> sending = new ArrayDeque<>();
  private final Queue<byte[]> controls = new ArrayDeque<>();

  private final YamuxPings pings;
  private final YamuxReceipts receipts;

  private int nextId;
  private int inboundCount;
  private int unansweredCount;
  private boolean isReading;
  private boolean isPumpQueued;
  private boolean isRemoteLeaving;
  private boolean isClosed;

  private long payloadLeft;
  private @Nullable YamuxStream payloadStream;
  private boolean isPayloadLast;

  YamuxSession(
      Pipe pipe,
      boolean isDialer,
      YamuxSettings settings,
      HostResourceLimits host,
      Muxer.Listener listener) {
    this.pipe = pipe;
    this.loop = pipe.loop();
    this.settings = settings;
    this.host = host;
    this.buffered = new BufferedBytes(host, settings.bufferedBytesMax());
    this.listener = listener;
    this.isDialer = isDialer;
    this.nextId = isDialer ? 1 : 2;
    TransferMeter meter = pipe.meter();
    this.pings = new YamuxPings(this, loop, meter, settings, isDialer);
    this.receipts = new YamuxReceipts(loop, meter);
  }

  @Override
  public void start() {
    if (!isClosed) {
      pings.start();
      pipe.read(this);
    }
  }

  YamuxSettings settings() {
    return settings;
  }

  EventLoop loop() {
    return loop;
  }

  /** Returns the round-trip time in nanoseconds, or 0 while it is unknown. */
  long roundTripNanos() {
    return pings.roundTripNanos();
  }

  @Override
  public MuxedStream open() {
    if (isClosed || isRemoteLeaving) {
      throw new DefraException(ErrorCode.PEER_CLOSED, "the connection is closing");
    }
    if (unansweredCount >= settings.unansweredStreamsMax()) {
      throw new DefraException(
          ErrorCode.BUSY, "too many streams that the peer has not acknowledged");
    }
    var stream = new YamuxStream(this, nextId, true);
    nextId += 2;
    unansweredCount++;
    streams.put(stream.id(), stream);
    control(new YamuxFrame(FrameType.WINDOW_UPDATE, YamuxFrame.SYN, stream.id(), 0));
    return stream;
  }

  @Override
  public int streamCount() {
    return streams.size();
  }

  @Override
  public void probe() {
    if (!isClosed) {
      pings.probe();
    }
  }

  @Override
  public void close() {
    end(NORMAL, new DefraException(ErrorCode.PEER_CLOSED, "the connection was closed"));
  }

  // Events from the pipe.

  @Override
  public void data(ByteBuffer in) {
    pings.heard();
    isReading = true;
    try {
      while (!isClosed) {
        if (payloadLeft > 0) {
          if (!in.hasRemaining()) {
            break;
          }
          payload(in);
        } else if (in.remaining() >= YamuxFrame.HEAD_BYTES) {
          frame(YamuxFrame.read(in));
        } else {
          break;
        }
      }
    } catch (DefraException fault) {
      end(PROTOCOL_ERROR, fault);
    } finally {
      isReading = false;
    }

    if (isClosed) {
      in.position(in.limit());
    } else {
      pump();
    }
  }

  private void payload(ByteBuffer in) {
    int count = (int) Math.min(in.remaining(), payloadLeft);
    YamuxStream stream = payloadStream;
    payloadLeft -= count;
    if (stream == null || stream.isGone()) {
      in.position(in.position() + count);
    } else {
      byte[] piece = new byte[count];
      in.get(piece);
      stream.receive(piece);
    }
    if (payloadLeft == 0) {
      payloadStream = null;
      if (stream != null && isPayloadLast) {
        stream.remoteEnd();
      }
    }
  }

  private void frame(YamuxFrame frame) {
    switch (frame.type()) {
      case PING -> {
        if (frame.has(YamuxFrame.SYN)) {
          control(new YamuxFrame(FrameType.PING, YamuxFrame.ACK, 0, frame.length()));
        } else if (frame.has(YamuxFrame.ACK)) {
          pings.answered(frame.length());
          receipts.answered(frame.length());
        }
      }
      case GO_AWAY -> isRemoteLeaving = true;
      case DATA, WINDOW_UPDATE -> streamFrame(frame);
    }
  }

  private void streamFrame(YamuxFrame frame) {
    YamuxStream stream =
        frame.has(YamuxFrame.SYN) ? accept(frame.streamId()) : streams.get(frame.streamId());
    boolean isData = frame.type() == FrameType.DATA;
    if (isData) {
      payloadLeft = frame.length();
      payloadStream = stream;
      isPayloadLast = frame.has(YamuxFrame.FIN);
    }
    if (stream == null) {
      return;
    }
    if (frame.has(YamuxFrame.ACK)) {
      stream.acknowledged();
    }
    if (frame.has(YamuxFrame.RST)) {
      stream.remoteReset();
      return;
    }
    if (isData) {
      stream.charge(frame.length());
    } else {
      stream.grant(frame.length());
    }
    if (frame.has(YamuxFrame.SYN)) {
      listener.opened(stream);
    }
    if (frame.has(YamuxFrame.FIN) && (!isData || frame.length() == 0)) {
      stream.remoteEnd();
    }
  }

  private @Nullable YamuxStream accept(int id) {
    boolean isTheirs = id != 0 && (id & 1) == (isDialer ? 0 : 1);
    if (!isTheirs || streams.containsKey(id)) {
      throw new DefraException(ErrorCode.PEER_FAULT, "invalid yamux stream id", "Stream", id);
    }
    if (inboundCount >= settings.inboundStreamsMax() || !host.addStream(inboundCount)) {
      control(new YamuxFrame(FrameType.WINDOW_UPDATE, YamuxFrame.RST, id, 0));
      return null;
    }
    var stream = new YamuxStream(this, id, false);
    inboundCount++;
    streams.put(id, stream);
    control(new YamuxFrame(FrameType.WINDOW_UPDATE, YamuxFrame.ACK, id, 0));
    return stream;
  }

  @Override
  public void writable() {
    pump();
  }

  @Override
  public void closed(DefraException cause) {
    finish(cause);
  }

  // Methods for the streams.

  void answered() {
    unansweredCount--;
  }

  void remove(YamuxStream stream, boolean isInbound) {
    if (streams.remove(stream.id()) != null && isInbound) {
      inboundCount--;
      host.removeStream();
    }
  }

  /** Returns the count of the bytes that the streams of this session buffer. */
  BufferedBytes buffered() {
    return buffered;
  }

  /** Queues a stream that has data to send. It must not be queued already. */
  void enqueue(YamuxStream stream) {
    sending.add(stream);
    queuePump();
  }

  void control(YamuxFrame frame) {
    if (isClosed) {
      return;
    }
    if (controls.size() >= CONTROLS_MAX) {
      end(
          PROTOCOL_ERROR,
          new DefraException(ErrorCode.PEER_FAULT, "the peer does not read the responses"));
      return;
    }
    controls.add(frame.toBytes());
    queuePump();
  }

  void write(byte[] array, int from, int length) {
    pipe.write(array, from, length);
  }

  /** Returns the maximum payload of the next data frame. */
  int frameBytes() {
    return receipts.frameBytes();
  }

  /** Requests a receipt after a data frame, if one is due. */
  void sentData(int payloadBytes) {
    YamuxFrame ping = receipts.sent(payloadBytes);
    if (ping != null) {
      write(ping.toBytes(), 0, YamuxFrame.HEAD_BYTES);
      if (!receipts.isFast()) {
        pipe.flush(); // ends the encrypted record, which the peer can only read whole
      }
    }
  }

  /** Ends the session because the peer does not respond. */
  void abort(DefraException cause) {
    if (!isClosed) {
      pipe.abort();
      finish(cause);
    }
  }

  /**
   * Schedules sending, so that everything written by one task of the event loop is sent together.
   */
  private void queuePump() {
    if (!isReading && !isPumpQueued) {
      isPumpQueued = true;
      loop.execute(this::pump);
    }
  }

  private void pump() {
    isPumpQueued = false;
    if (isClosed) {
      return;
    }
    while (!controls.isEmpty() && pipe.isWritable()) {
      write(controls.remove(), 0, YamuxFrame.HEAD_BYTES);
    }
    while (!sending.isEmpty() && pipe.isWritable()) {
      YamuxStream next = sending.remove();
      if (next.sendFrame()) {
        sending.add(next);
      }
    }
    pipe.flush();
  }

  private void end(int code, DefraException cause) {
    if (isClosed) {
      return;
    }
    byte[] goodBye = new YamuxFrame(FrameType.GO_AWAY, 0, 0, code).toBytes();
    pipe.write(goodBye, 0, goodBye.length);
    pipe.close();
    finish(cause);
  }

  private void finish(DefraException cause) {
    if (isClosed) {
      return;
    }
    isClosed = true;
    pings.stop();
    controls.clear();
    sending.clear();
    for (YamuxStream stream : new ArrayList<>(streams.values())) {
      stream.sessionEnded(cause);
    }
    streams.clear();
    buffered.close();
    listener.closed(cause);
  }
}
