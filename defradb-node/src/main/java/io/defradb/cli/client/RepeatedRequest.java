package io.defradb.cli.client;

import io.defradb.client.NodeAnswer;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.retry.Backoff;
import java.io.PrintStream;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Posts documents, and repeats the request for a minute if the node is busy or restarts: a program
 * that writes the documents into a pipe could not repeat them. A request in a transaction is sent
 * once, since the node may have run it.
 *
 * @param out receives a line for each repetition
 * @param firstPause pause before the first repetition; each further one is twice as long
 */
record RepeatedRequest(
    NodeCall node,
    String path,
    Map<String, String> parameters,
    PrintStream out,
    Duration firstPause) {

  /** Statuses of a node that is busy, and of proxies in front of one that restarts. */
  private static final Set<Integer> TEMPORARY = Set.of(502, 503, 504);

  private static final int REPETITIONS_MAX = 6;
  private static final Duration PAUSE_MAX = Duration.ofMinutes(1);

  /** Returns the last response, whatever its status. */
  NodeAnswer post(byte[] body) throws InterruptedException {
    return post(body, Map.of());
  }

  /**
   * Returns the last response, whatever its status.
   *
   * @param ofRepetitions further parameters of a request that the node may have run before
   */
  NodeAnswer post(byte[] body, Map<String, String> ofRepetitions) throws InterruptedException {
    Map<String, String> sent = new LinkedHashMap<>(parameters);
    for (int repetition = 0; ; repetition++) {
      boolean isLast = repetition == REPETITIONS_MAX || node.hasTransaction();
      String reason;
      try {
        NodeAnswer answer = node.answer("POST", path, sent, body);
        if (isLast || !TEMPORARY.contains(answer.status())) {
          return answer;
        }
        reason = NodeCall.errorText(answer);
      } catch (DefraException failure) {
        if (isLast || failure.code() != ErrorCode.UNAVAILABLE) {
          throw failure;
        }
        reason = failure.getMessage();
      }
      Duration pause = Backoff.doubling(firstPause, PAUSE_MAX).step(repetition);
      out.println("Trying again in " + pause.toSeconds() + " s: " + reason);
      Thread.sleep(pause);
      sent.putAll(ofRepetitions);
    }
  }
}
