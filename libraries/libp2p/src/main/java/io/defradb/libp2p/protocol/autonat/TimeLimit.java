package io.defradb.libp2p.protocol.autonat;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.transport.EventLoop;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Adds a timeout to an asynchronous operation ({@code CompletionStage}) of libp2p's AutoNAT, using
 * an event loop's timer.
 */
final class TimeLimit {
  private TimeLimit() {}

  /**
   * Returns the result of {@code work}, or fails with {@code PEER_TIMEOUT}.
   *
   * @param late receives a result that came after the limit, for example to close it
   */
  static <T> CompletionStage<T> of(
      EventLoop loop, Duration limit, CompletionStage<T> work, Consumer<T> late) {
    var result = new CompletableFuture<T>();
    EventLoop.Timer timer =
        loop.schedule(
            limit,
            () ->
                result.completeExceptionally(
                    new DefraException(ErrorCode.PEER_TIMEOUT, "the peer took too long")));
    work.whenComplete((value, failure) -> {
      timer.cancel();
      if (failure != null) {
        result.completeExceptionally(failure);
      } else if (!result.complete(value)) {
        late.accept(value);
      }
    });
    return result;
  }
}
