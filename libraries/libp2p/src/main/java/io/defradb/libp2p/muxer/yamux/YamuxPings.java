package io.defradb.libp2p.muxer.yamux;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.muxer.yamux.YamuxFrame.FrameType;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.libp2p.transport.TransferMeter;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends keep-alive pings on a silent yamux session, to detect a dead connection and to measure the
 * round-trip time. On a slow link the response may be queued behind other data, so any received
 * data counts as a sign of life, also a part of an encrypted record. While this side sends, the
 * responses to {@link YamuxReceipts} arrive.
 */
final class YamuxPings {
  private static final String TASK = "Pinging a connection";

  private final YamuxSession session;
  private final EventLoop loop;
  private final TransferMeter meter;
  private final Duration interval;
  private final Duration timeout;
  private EventLoop.@Nullable Timer timer;
  private long lastPing = -1;
  private long sentNanos;
  private long lastDataNanos;
  private boolean isResponsePending;
  private long roundTripNanos;

  YamuxPings(
      YamuxSession session,
      EventLoop loop,
      TransferMeter meter,
      YamuxSettings settings,
      boolean isDialer) {
    this.session = session;
    this.loop = loop;
    this.meter = meter;
    // The listener waits longer, so that the ping of the dialer serves both sides.
    this.interval = settings.pingInterval().multipliedBy(isDialer ? 4 : 5).dividedBy(4);
    this.timeout = settings.pingLimit();
  }

  void start() {
    sendPing();
  }

  /** Sends a ping now, unless a response is awaited already. */
  void probe() {
    if (!isResponsePending) {
      stop();
      sendPing();
    }
  }

  private void sendPing() {
    lastPing++;
    sentNanos = loop.nanoTime();
    lastDataNanos = sentNanos;
    isResponsePending = true;
    session.control(new YamuxFrame(FrameType.PING, YamuxFrame.SYN, 0, lastPing));
    timer = loop.scheduleRecurring(TASK, timeout, this::checkTimeout);
  }

  private Duration silence() {
    Duration sinceFrame = Duration.ofNanos(loop.nanoTime() - lastDataNanos);
    return Collections.min(List.of(sinceFrame, meter.sinceReceived()));
  }

  private void pingIfSilent() {
    Duration silence = silence();
    if (silence.compareTo(interval) < 0) {
      timer = loop.scheduleRecurring(TASK, interval.minus(silence), this::pingIfSilent);
    } else {
      sendPing();
    }
  }

  private void checkTimeout() {
    Duration silence = silence();
    if (silence.compareTo(timeout) < 0) {
      timer = loop.scheduleRecurring(TASK, timeout.minus(silence), this::checkTimeout);
    } else {
      session.abort(
          new DefraException(ErrorCode.PEER_TIMEOUT, "the peer does not respond to pings"));
    }
  }

  /** Notes that data was received. */
  void heard() {
    lastDataNanos = loop.nanoTime();
  }

  void answered(long number) {
    if (!isResponsePending || number != (lastPing & 0xffffffffL)) {
      return; // late or unsolicited
    }
    isResponsePending = false;
    long elapsedNanos = Math.max(1, loop.nanoTime() - sentNanos);
    roundTripNanos = roundTripNanos == 0 ? elapsedNanos : (roundTripNanos + elapsedNanos) / 2;
    stop();
    timer = loop.scheduleRecurring(TASK, interval, this::pingIfSilent);
  }

  long roundTripNanos() {
    return roundTripNanos;
  }

  void stop() {
    if (timer != null) {
      timer.cancel();
    }
  }
}
