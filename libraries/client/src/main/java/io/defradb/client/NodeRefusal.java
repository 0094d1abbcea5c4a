package io.defradb.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.defradb.api.PublicApi;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Thrown by the HTTP client when a DefraDB node returns an error response. {@link #answer} contains
 * further members, such as the limits of a feed.
 */
@PublicApi
public final class NodeRefusal extends DefraException {
  private static final long serialVersionUID = 1L;

  private final int status;
  private final transient JsonNode answer;
  private final Duration retryAfter;

  NodeRefusal(ErrorCode code, String text, int status, JsonNode answer) {
    this(code, text, status, answer, Duration.ZERO);
  }

  NodeRefusal(ErrorCode code, String text, int status, JsonNode answer, Duration retryAfter) {
    super(code, text, Map.of(), null);
    this.status = status;
    this.answer = answer;
    this.retryAfter = retryAfter;
  }

  /** Returns the HTTP status. */
  public int status() {
    return status;
  }

  /**
   * Returns how long the node, or a proxy in front of it, asks clients to wait, at most ten
   * minutes; zero = not specified.
   */
  public Duration retryAfter() {
    return retryAfter;
  }

  /**
   * Returns the planned pause before a retry, or the failure's {@link #retryAfter} if that is
   * longer.
   */
  public static Duration pauseAfter(@Nullable Throwable failure, Duration planned) {
    return failure instanceof NodeRefusal refusal && refusal.retryAfter.compareTo(planned) > 0
        ? refusal.retryAfter
        : planned;
  }

  /** Returns the whole error object; empty if the response had none. */
  public JsonNode answer() {
    return answer == null ? JsonNodeFactory.instance.objectNode() : answer;
  }
}
