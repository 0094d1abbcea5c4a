package io.defradb.replication.protocol.push;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.Problem;
import io.defradb.replication.protocol.subdag.SubDags;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Pushes commits over connections that end before the peer has fetched everything, such as those of
 * a relay. A push is repeated on a new connection for as long as the peer's download advances.
 * Concurrent pushes of one commit to a peer share a call. Thread-safe and non-blocking.
 */
@SuppressWarnings("FutureReturnValueIgnored") // failures complete the push
public final class ResumingPushes {
  /** The time in which the old connection leaves the host. It also limits the rate of dials. */
  private static final Duration PAUSE = Duration.ofMillis(250);

  /** Enough for 250 MiB through a relay that forwards 128 KiB per connection. */
  private static final int ATTEMPTS_MAX = 2000;

  /**
   * Size of the blocks in a call on a limited connection. A call cannot be resumed, so the calls of
   * a whole batch must fit into one connection.
   */
  private static final int LIMITED_BYTES_MAX = 2 << 10;

  private final Host host;
  private final PushLogSender sender;
  private final SubDags subDags;
  private final Map<Key, Push> running = new ConcurrentHashMap<>();

  private record Key(PeerId peer, Cid cid) {}

  public ResumingPushes(Host host, PushLogSender sender, SubDags subDags) {
    this.host = host;
    this.sender = sender;
    this.subDags = subDags;
  }

  /** Pushes a commit like {@link PushLogSender#send}. */
  public CompletionStage<List<Problem>> push(PeerId peer, PushLog log, Duration limit) {
    var push = new Push(peer, log, limit);
    Push earlier = running.putIfAbsent(push.key, push);
    if (earlier != null) {
      return earlier.result;
    }
    push.attempt();
    return push.result;
  }

  /** The attempts to push one commit, one after the other. */
  private final class Push {
    private final Key key;
    private final PushLog log;
    private final Duration limit;
    private final CompletableFuture<List<Problem>> result = new CompletableFuture<>();
    private int attempts;
    private int fruitless;

    Push(PeerId peer, PushLog log, Duration limit) {
      this.key = new Key(peer, log.cid());
      this.log = log;
      this.limit = limit;
    }

    void attempt() {
      boolean isLimited = host.isLimited(key.peer);
      boolean isTrimmed = isLimited && subDags.servesParts(key.peer);
      int bytesMax = attempts++ == 0 ? LIMITED_BYTES_MAX : 0;
      long requests = subDags.countNewRequests(key.peer);
      sender
          .send(key.peer, isTrimmed ? log.withBelow(bytesMax) : log, limit)
          .whenComplete((problems, failure) -> {
            if (failure != null && isWorthRepeating(failure, requests, isLimited)) {
              host.loop()
                  .schedule(PAUSE, () -> subDags.awaitIdentified(key.peer).thenRun(this::attempt));
              return;
            }
            running.remove(key);
            if (failure == null) {
              result.complete(problems);
            } else {
              result.completeExceptionally(failure);
            }
          });
    }

    /** A limited connection gets a second chance, because other streams may have used it up. */
    private boolean isWorthRepeating(Throwable failure, long requestsBefore, boolean isLimited) {
      fruitless = subDags.countNewRequests(key.peer) == requestsBefore ? fruitless + 1 : 0;
      return failure.getCause() instanceof DefraException known
          && known.code() == ErrorCode.PEER_CLOSED
          && fruitless <= (isLimited ? 1 : 0)
          && attempts < ATTEMPTS_MAX;
    }
  }
}
