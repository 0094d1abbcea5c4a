package io.defradb.http.acme;

import io.defradb.retry.Backoff;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Spaces the orders of a certificate, so that they stay within the authority's rate limits. Its
 * state is in a file, because a supervisor restarts a failed node every few seconds.
 */
final class OrderAttempts {
  /** The pauses after failed orders. Let's Encrypt allows five failed validations per hour. */
  private static final Backoff PAUSES =
      Backoff.intervals(Stream.of(1, 4, 15, 45, 120, 360).map(Duration::ofMinutes).toList());

  /** The longest period of Let's Encrypt's rate limits. */
  private static final Duration RETRY_AFTER_MAX = Duration.ofDays(7);

  private record State(int orders, Instant notBefore, String error) {
    static final State INITIAL = new State(0, Instant.EPOCH, "");
  }

  private final Path file;
  private final InstantSource clock;
  private State state;

  OrderAttempts(Path file, InstantSource clock) {
    this.file = file;
    this.clock = clock;
    this.state = read(file);
  }

  private static State read(Path file) {
    try {
      String[] lines = Files.readString(file).split("\n", 3);
      return lines.length < 3
          ? State.INITIAL
          : new State(Math.max(0, Integer.parseInt(lines[0])), Instant.parse(lines[1]), lines[2]);
    } catch (IOException | NumberFormatException | DateTimeException missingOrDamaged) {
      return State.INITIAL;
    }
  }

  /** Returns the earliest time of the next attempt. A time from a wrong clock is ignored. */
  Instant notBefore() {
    return state.notBefore.isAfter(clock.instant().plus(RETRY_AFTER_MAX))
        ? Instant.EPOCH
        : state.notBefore;
  }

  String lastError() {
    return state.error;
  }

  /** Counts an order before it is sent, so that it also counts if the process is killed. */
  void recordOrder() throws IOException {
    Instant next = clock.instant().plus(PAUSES.step(state.orders));
    store(
        new State(
            Math.min(state.orders, PAUSES.steps().size() - 1) + 1,
            next,
            "the last order was interrupted"));
  }

  /**
   * Records the cause of a failed attempt.
   *
   * @param retryAfter the time that the authority has named; {@code null} = none
   */
  void recordFailure(String error, @Nullable Instant retryAfter) throws IOException {
    Instant next = notBefore();
    if (retryAfter != null && retryAfter.isAfter(next)) {
      next = Collections.min(List.of(retryAfter, clock.instant().plus(RETRY_AFTER_MAX)));
    }
    store(new State(state.orders, next, error));
  }

  void recordSuccess() throws IOException {
    state = State.INITIAL;
    Files.deleteIfExists(file);
  }

  private void store(State next) throws IOException {
    state = next;
    AcmeFiles.replace(file, next.orders + "\n" + next.notBefore + "\n" + next.error);
  }
}
