package io.defradb.libp2p.security.tls;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;

/**
 * Runs one in-memory TLS handshake so that the JDK's one-time initialization does not delay the
 * first real libp2p connection.
 */
final class HandshakeWarmUp {
  private static final int STEPS_MAX = 100;

  private final SSLEngine engine;
  private final ByteBuffer out;
  private final ByteBuffer app;

  private HandshakeWarmUp(SSLEngine engine) {
    this.engine = engine;
    int packet = engine.getSession().getPacketBufferSize();
    this.out = ByteBuffer.allocate(2 * packet);
    this.app = ByteBuffer.allocate(engine.getSession().getApplicationBufferSize());
  }

  static void run(SSLEngine dialler, SSLEngine listener) {
    var one = new HandshakeWarmUp(dialler);
    var two = new HandshakeWarmUp(listener);
    try {
      dialler.beginHandshake();
      listener.beginHandshake();
      for (int step = 0; step < STEPS_MAX; step++) {
        boolean isDone = one.step(two.out);
        if (two.step(one.out) && isDone) {
          return;
        }
      }
    } catch (SSLException e) {
      throw new DefraException(ErrorCode.INTERNAL, "the TLS warm-up handshake failed", e);
    }
    throw new DefraException(ErrorCode.INTERNAL, "the TLS warm-up handshake did not complete");
  }

  /** Performs the next step, if possible. Returns whether the handshake is complete. */
  private boolean step(ByteBuffer in) throws SSLException {
    HandshakeStatus status = engine.getHandshakeStatus();
    switch (status) {
      case NEED_TASK -> {
        for (Runnable task = engine.getDelegatedTask();
            task != null;
            task = engine.getDelegatedTask()) {
          task.run();
        }
      }
      case NEED_WRAP -> engine.wrap(ByteBuffer.allocate(0), out);
      case NEED_UNWRAP, NEED_UNWRAP_AGAIN -> {
        in.flip();
        engine.unwrap(in, app);
        in.compact();
      }
      case FINISHED, NOT_HANDSHAKING -> {
        return true;
      }
    }
    return false;
  }
}
