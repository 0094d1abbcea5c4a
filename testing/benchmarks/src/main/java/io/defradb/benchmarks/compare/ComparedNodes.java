package io.defradb.benchmarks.compare;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Runs the two database nodes of a differential test: sends the same requests to both, and prints
 * and counts the responses that differ. Not thread-safe.
 */
final class ComparedNodes implements AutoCloseable {
  private static final int REPEATS = 5;

  /** Time without an event after which no further one is expected. */
  private static final long QUIET_MILLIS = 100;

  /** Maximum time to wait for events. */
  private static final long LATE_MILLIS = 3_000;

  private final Node tested;
  private final Node reference;
  private final PrintStream out;
  private final ComparisonCounts counts;
  private final boolean isTraced;
  private boolean hasReferenceFailed;

  private ComparedNodes(
      Node tested, Node reference, PrintStream out, ComparisonCounts counts, boolean isTraced) {
    this.isTraced = isTraced;
    this.tested = tested;
    this.reference = reference;
    this.out = out;
    this.counts = counts;
  }

  static ComparedNodes start(Options options, PrintStream out, ComparisonCounts counts)
      throws IOException {
    int port = options.port();
    Node tested = Node.start(options.nodes().get(0), options.data().resolve("node"), port);
    try {
      return new ComparedNodes(
          tested,
          Node.start(options.nodes().get(1), options.data().resolve("other"), port + 2),
          out,
          counts,
          options.isTraced());
    } catch (IOException failure) {
      tested.close();
      throw failure;
    }
  }

  boolean isAlive() {
    return tested.isAlive() && reference.isAlive() && !hasReferenceFailed;
  }

  /**
   * Returns the tested node's response if both are equal. Responses of the reference that vary or
   * are internal errors count as equal.
   */
  Outcome send(String context, GeneratedRequest request) {
    NodeResponse expected = reference.send(request);
    NodeResponse actual = tested.send(request);
    if (isTraced && request.isWrite()) {
      out.println("sent " + request + "\n  -> " + expected.body().strip());
    }
    counts.sent++;
    boolean isNothing = request.path().equals("/graphql") && expected.body().isEmpty();
    if (expected.isBroken() || isNothing) {
      counts.broken++;
      if (actual.isBroken()) {
        report(context, request, expected, actual);
      }
      return new Outcome(false, Json.parse(actual.body()));
    }
    if (actual.isEquivalentTo(expected)) {
      if (Json.parse(actual.body()).has("errors")) {
        counts.refused++;
      }
      return new Outcome(true, Json.parse(actual.body()));
    }
    if (request.isUpdateByFilter()
        && !Json.parse(actual.body()).has("errors")
        && !Json.parse(expected.body()).has("errors")) {
      return new Outcome(true, Json.parse(actual.body())); // later reads compare the changes
    }
    for (int i = 0; i < REPEATS && !request.isWrite(); i++) {
      NodeResponse again = reference.send(request);
      if (!again.isEquivalentTo(expected)) {
        counts.varying++;
        return new Outcome(true, Json.parse(actual.body()));
      }
    }
    report(context, request, expected, actual);
    return new Outcome(false, Json.parse(actual.body()));
  }

  /**
   * Subscribes on both nodes while {@code changes} are made. After an event on which the reference
   * fails, it sends none to any subscriber.
   *
   * @return false if the nodes contain different data afterwards
   */
  boolean listen(String context, GeneratedRequest subscription, List<GeneratedRequest> changes) {
    if (hasReferenceFailed) {
      return false;
    }
    try (SubscriptionCollector actual = tested.listen(subscription);
        SubscriptionCollector expected = reference.listen(subscription)) {
      for (GeneratedRequest change : changes) {
        if (!send(context + " change", change).isSame()) {
          return false;
        }
      }
      counts.sent++;
      awaitSame(actual, expected);
      List<NodeResponse> right = events(expected);
      List<NodeResponse> its = events(actual);
      boolean isSame = right.size() == its.size();
      for (int i = 0; i < right.size() && isSame; i++) {
        isSame = its.get(i).isEquivalentTo(right.get(i));
      }
      hasReferenceFailed = right.stream().anyMatch(NodeResponse::isBroken);
      if (!isSame && !hasReferenceFailed) {
        report(context, subscription, joined(right), joined(its));
      }
      return true;
    } catch (IOException unreachable) {
      counts.broken++;
      return isAlive();
    }
  }

  /**
   * Returns when both have received the same number of events and no further one arrives for a
   * while, or after some seconds.
   */
  private static void awaitSame(SubscriptionCollector one, SubscriptionCollector other) {
    long end = System.nanoTime() + LATE_MILLIS * 1_000_000;
    int known = -1;
    while (System.nanoTime() < end
        && (one.lines().size() != other.lines().size() || one.lines().size() > known)) {
      known = one.lines().size();
      one.await(known + 1, QUIET_MILLIS);
    }
  }

  private static List<NodeResponse> events(SubscriptionCollector listening) {
    return listening.lines().stream()
        .map(it ->
            new NodeResponse(200, it.startsWith("data: ") ? it.substring("data: ".length()) : it))
        .toList();
  }

  private static NodeResponse joined(List<NodeResponse> events) {
    return new NodeResponse(
        200, events.stream().map(NodeResponse::body).collect(Collectors.joining(" ")));
  }

  private void report(
      String context, GeneratedRequest request, NodeResponse expected, NodeResponse actual) {
    counts.differing++;
    out.println("DIFFERS " + context);
    out.println("  sent     " + request);
    out.println("  expected " + expected.status() + " " + expected.body().strip());
    out.println("  actual   " + actual.status() + " " + actual.body().strip());
  }

  @Override
  public void close() {
    tested.close();
    reference.close();
  }

  /** The response of the tested node, and whether the reference's was equal. */
  record Outcome(boolean isSame, JsonNode response) {
    /** Returns whether the request succeeded. */
    boolean isTaken() {
      return isSame && !response.has("error") && !response.has("errors");
    }
  }
}
