package io.defradb.connect.hubs;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.client.NodeClient;
import io.defradb.connect.settings.NodeConnectionConfig;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One hub of a connector, and whether it has responded lately. Safe for use by many threads. */
public final class Hub {
  private static final Logger LOG = LoggerFactory.getLogger(Hub.class);
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);

  /** The time without a response after which a hub is left. Its node fences batches sooner. */
  private static final Duration GRACE = Duration.ofSeconds(3);

  private final NodeConnectionConfig connection;
  private final NodeClient client;
  private final NodeClient probes;
  private volatile @Nullable State state;

  /** The result of the last probe. {@code since} is the time of the first failure in a row. */
  private record State(String feedId, @Nullable DefraException failure, long since) {}

  Hub(NodeConnectionConfig group, URI url) {
    Duration timeout = group.requestTimeout();
    this.connection = group.to(url, timeout);
    this.client = connection.client(Clock.systemUTC());
    this.probes =
        group
            .to(url, timeout.compareTo(PROBE_TIMEOUT) < 0 ? timeout : PROBE_TIMEOUT)
            .client(Clock.systemUTC());
  }

  /** Returns the client with the connector's timeout. */
  public NodeClient client() {
    return client;
  }

  /** Returns the client for small requests, which waits for a frozen hub only a few seconds. */
  public NodeClient probes() {
    return probes;
  }

  /** Requests the state of the feed, and records whether the hub responds. */
  public boolean probe() throws InterruptedException {
    State before = state;
    try {
      JsonNode info = probes.changesInfo();
      if (!info.has("feedId")) {
        throw new DefraException(
            ErrorCode.UNAVAILABLE, "not a DefraDB node with a change feed", "URL", this);
      }
      state = new State(info.path("feedId").asText(), null, 0);
      if (before != null && before.failure() != null) {
        LOG.info("The hub {} responds again", this);
      }
      return true;
    } catch (DefraException e) {
      if (e.getCause() instanceof InterruptedException stopped) { // while a token was requested
        throw stopped;
      }
      boolean isFirst = before == null || before.failure() == null;
      state =
          new State(feedId(), e, before == null || isFirst ? System.nanoTime() : before.since());
      if (isFirst) {
        LOG.warn("The hub {} does not respond: {}", this, e.getMessage());
      }
      return false;
    }
  }

  boolean isProbed() {
    return state != null;
  }

  /** Returns whether the last probe has succeeded. */
  public boolean isResponding() {
    State last = state;
    return last != null && last.failure() == null;
  }

  /** Returns whether the hub has not responded for so long that another one should take over. */
  public boolean isLost() {
    State last = state;
    return last != null
        && last.failure() != null
        && System.nanoTime() - last.since() > GRACE.toNanos();
  }

  /** Returns the feed that the hub had at its last response; empty = none yet. */
  public String feedId() {
    State last = state;
    return last == null ? "" : last.feedId();
  }

  /** Returns why the last probe has failed; empty if it has not. */
  String failure() {
    State last = state;
    DefraException failure = last == null ? null : last.failure();
    return failure == null ? "" : String.valueOf(failure.getMessage());
  }

  /** Returns the marks that translate positions of another feed to this hub, by their scope. */
  public Map<String, List<Mark>> marks(String otherFeedId) throws InterruptedException {
    Map<String, List<Mark>> marks = new HashMap<>();
    JsonNode response =
        probes.call("GET", "/changes/marks/" + NodeClient.encode(otherFeedId), null);
    for (Map.Entry<String, JsonNode> scope : response.path("marks").properties()) {
      List<Mark> history = new ArrayList<>();
      scope
          .getValue()
          .forEach(mark ->
              history.add(new Mark(mark.path("seq").asLong(), mark.path("otherSeq").asLong())));
      marks.put(scope.getKey(), history);
    }
    return marks;
  }

  /** Returns the address without a user's name and password. */
  @Override
  public String toString() {
    return connection.url().toString().replaceFirst("(?<=://)[^/?#]*@", "***@");
  }
}
