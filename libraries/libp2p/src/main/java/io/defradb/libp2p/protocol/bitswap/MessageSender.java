package io.defradb.libp2p.protocol.bitswap;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.MessageReader;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.multiformats.Bytes;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends bitswap messages to a peer over a libp2p stream that is opened on demand, one message at a
 * time. Used on the host's event loop only. Each peer has two of them, so that wants do not wait
 * behind blocks.
 */
final class MessageSender {
  private final EventLoop loop;
  private final Supplier<CompletionStage<Stream>> opener;
  private final MessageSource messageSource;
  private @Nullable Stream stream;
  private boolean isOpening;
  private boolean isWriting;
  private boolean isClosed;

  /** Provides the messages to send and handles the stream's events. */
  interface MessageSource {
    /** Returns the next message, or {@code null} if there is none. */
    @Nullable BitswapMessage next();

    /** Called when the stream was opened. The implementation must set its reader. */
    void opened(Stream stream);

    /**
     * Called when the stream could not be opened or was closed. Messages sent before may be lost.
     */
    void lost(DefraException failure);
  }

  MessageSender(
      EventLoop loop, Supplier<CompletionStage<Stream>> opener, MessageSource messageSource) {
    this.loop = loop;
    this.opener = opener;
    this.messageSource = messageSource;
  }

  /** Sends the available messages. */
  void flush() {
    Stream open = stream;
    if (isClosed || isOpening || isWriting) {
      return;
    }
    if (open != null) {
      write(open);
    } else {
      isOpening = true;
      opener.get().whenComplete((opened, failure) -> loop.run(() -> opened(opened, failure)));
    }
  }

  void close() {
    isClosed = true;
    if (stream != null) {
      stream.reset();
    }
    stream = null;
  }

  /** Handles a stream that the peer closed or that failed. */
  void lost(Stream lost, DefraException failure) {
    if (stream == lost) {
      lost.reset();
      stream = null;
      isWriting = false;
      messageSource.lost(failure);
    }
  }

  private void opened(@Nullable Stream opened, @Nullable Throwable failure) {
    isOpening = false;
    if (opened == null) {
      messageSource.lost(asDefraException(failure));
    } else if (isClosed) {
      opened.reset();
    } else {
      stream = opened;
      messageSource.opened(opened);
      write(opened);
    }
  }

  private void write(Stream open) {
    BitswapMessage message = messageSource.next();
    if (message != null) {
      isWriting = true;
      Bytes bytes = message.encode(BitswapVersion.of(open.protocol()));
      open.write(MessageReader.frame(bytes))
          .whenComplete((done, failure) -> loop.run(() -> written(open, failure)));
    }
  }

  private void written(Stream open, @Nullable Throwable failure) {
    if (failure != null) {
      lost(open, asDefraException(failure));
    } else if (stream == open) {
      isWriting = false;
      write(open);
    }
  }

  private static DefraException asDefraException(@Nullable Throwable failure) {
    Throwable cause = failure == null || failure.getCause() == null ? failure : failure.getCause();
    return cause instanceof DefraException known
        ? known
        : new DefraException(ErrorCode.PEER_UNREACHABLE, "cannot open a stream to the peer", cause);
  }
}
