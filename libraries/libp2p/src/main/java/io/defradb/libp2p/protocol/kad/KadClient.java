package io.defradb.libp2p.protocol.kad;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.host.MessageReader;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.multiformats.Bytes;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Sends Kademlia DHT requests to other peers and reads their responses, each on its own libp2p
 * stream.
 */
@SuppressWarnings("FutureReturnValueIgnored") // failures complete the answer
final class KadClient {
  private final Host host;
  private final KadSettings settings;

  KadClient(Host host, KadSettings settings) {
    this.host = host;
    this.settings = settings;
  }

  /** Sends a request and returns the response. Fails with {@code PEER_TIMEOUT}, for example. */
  CompletionStage<KadMessage> request(PeerAddresses peer, KadMessage request) {
    return exchange(peer, request, false);
  }

  /** Sends a message that has no response. Completes when the peer has read it. */
  CompletionStage<Void> send(PeerAddresses peer, KadMessage message) {
    return exchange(peer, message, true).thenApply(end -> null);
  }

  private CompletableFuture<KadMessage> exchange(
      PeerAddresses peer, KadMessage message, boolean isLast) {
    var answer = new CompletableFuture<KadMessage>();
    EventLoop.Timer limit =
        host.loop()
            .schedule(
                settings.requestLimit(),
                () ->
                    answer.completeExceptionally(
                        new DefraException(ErrorCode.PEER_TIMEOUT, "kad request timed out")));
    answer.whenComplete((done, failure) -> limit.cancel());
    host.peers().add(peer); // so that addresses in backoff are not dialled
    host.connect(new PeerAddresses(peer.id(), List.of()))
        .thenCompose(connection -> connection.open(List.of(settings.protocol())))
        .whenComplete((stream, failure) -> {
          if (failure != null) {
            answer.completeExceptionally(failure);
          } else {
            write(stream, message, isLast, answer);
          }
        });
    return answer;
  }

  private void write(
      Stream stream, KadMessage message, boolean isLast, CompletableFuture<KadMessage> answer) {
    if (answer.isDone()) {
      stream.reset();
      return;
    }
    var reader = new AnswerReader(stream, isLast ? message : null, answer);
    answer.whenComplete((done, failure) -> {
      if (failure == null) {
        close(stream, reader.end);
      } else {
        stream.reset();
      }
    });
    stream.read(reader);
    stream.write(MessageReader.frame(message.encode()));
    if (isLast) {
      stream.closeWrite();
    }
  }

  /** Closes an answered stream, and resets it if the peer does not close its side in time. */
  private void close(Stream stream, CompletableFuture<Void> end) {
    stream.closeWrite();
    EventLoop.Timer limit = host.loop().schedule(settings.requestLimit(), stream::reset);
    end.whenComplete((done, failure) -> limit.cancel());
  }

  private static final class AnswerReader extends MessageReader {
    private final @Nullable KadMessage atEnd;
    private final CompletableFuture<KadMessage> answer;

    /** Completes when the peer has closed or reset its side. */
    private final CompletableFuture<Void> end = new CompletableFuture<>();

    /**
     * Creates a reader. {@code atEnd} completes the answer at the end; {@code null} = a failure.
     */
    AnswerReader(Stream stream, @Nullable KadMessage atEnd, CompletableFuture<KadMessage> answer) {
      super(stream, KadMessage.BYTES_MAX);
      this.atEnd = atEnd;
      this.answer = answer;
    }

    @Override
    protected void message(Bytes message) {
      answer.complete(KadMessage.decode(message));
    }

    @Override
    public void end() {
      end.complete(null);
      if (atEnd == null) {
        answer.completeExceptionally(
            new DefraException(ErrorCode.PEER_CLOSED, "the peer ended the stream"));
      } else {
        answer.complete(atEnd);
      }
    }

    @Override
    public void failed(DefraException failure) {
      end.complete(null);
      answer.completeExceptionally(failure);
    }
  }
}
