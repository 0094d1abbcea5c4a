package io.defradb.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.retry.Backoff;
import io.defradb.testing.Seeds;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

class TaskStateTest {
  private static final long SECOND = 1_000_000_000;
  private static final Backoff BACKOFF =
      Backoff.doubling(Duration.ofSeconds(1), Duration.ofSeconds(30));
  private static final Outcome UNREACHABLE =
      Outcome.failed(new DefraException(ErrorCode.PEER_UNREACHABLE, "connection refused"));
  private static final List<Outcome> OUTCOMES =
      List.of(
          Outcome.DONE,
          Outcome.AGAIN,
          Outcome.RETRY,
          UNREACHABLE,
          Outcome.Step.CONTINUE,
          Outcome.Step.WAIT,
          new Outcome.Pause(Duration.ofSeconds(3)),
          new Outcome.Repeat(Duration.ofSeconds(7)));

  private static TaskState requested(Backoff backoff, long seed) {
    var state = new TaskState(backoff, new Random(seed));
    state.request(0);
    return state;
  }

  /** Runs the task when it is due, and returns that time. */
  private static long run(TaskState state, Outcome outcome) {
    long now = state.due();
    assertThat(state.tryStart(now)).isTrue();
    state.finish(now, outcome);
    return now;
  }

  @ParameterizedTest
  @Seeds(count = 20)
  void givenRandomEvents_whenTimePasses_thenRunsNeverOverlapAndNoRequestOrFailureIsLost(long seed) {
    var random = new Random(seed);
    var state = new TaskState(BACKOFF, random);
    boolean isRunning = false;
    boolean needsRun = false;
    long now = 0;
    for (int i = 0; i < 2_000; i++) {
      now += random.nextLong(2 * SECOND);
      int event = random.nextInt(9);
      switch (event) {
        case 0 -> state.request(now + random.nextLong(5 * SECOND));
        case 1 -> state.requestUrgently(now);
        case 2 -> state.connected(now);
        case 3 -> state.resetBackoff();
        case 4, 5 -> {
          if (isRunning) {
            Outcome outcome = OUTCOMES.get(random.nextInt(OUTCOMES.size()));
            state.finish(now, outcome);
            isRunning = false;
            needsRun |=
                outcome instanceof Outcome.Failed
                    || outcome instanceof Outcome.Repeat
                    || outcome == Outcome.Step.CONTINUE;
          }
        }
        default -> {
          if (state.tryStart(now)) {
            assertThat(isRunning).as("a run is under way").isFalse();
            isRunning = true;
            needsRun = false;
          }
        }
      }
      needsRun |= event <= 2;
      assertThat(state.isIdle()).isEqualTo(!isRunning && !needsRun);
      if (needsRun && !isRunning) {
        assertThat(state.due()).isLessThanOrEqualTo(now + 30 * SECOND);
      }
    }
  }

  @ParameterizedTest
  @Seeds(count = 20)
  void givenFailuresInARow_whenRequestedMeanwhile_thenEachDelayIsInTheUpperHalfOfItsStep(
      long seed) {
    TaskState state = requested(BACKOFF, seed);
    for (long step : List.of(1L, 2L, 4L, 8L, 16L, 30L, 30L)) {
      long failed = run(state, Outcome.RETRY);
      state.request(failed);
      assertThat(state.due() - failed).isBetween(step * SECOND / 2, step * SECOND);
    }
    run(state, Outcome.AGAIN);
    long failed = run(state, Outcome.RETRY);
    assertThat(state.due() - failed).isLessThanOrEqualTo(SECOND);
  }

  @ParameterizedTest
  @Seeds(count = 20)
  void givenAnUnreachablePeer_whenItConnects_thenTheTaskRunsAtOnce(long seed) {
    TaskState state = requested(BACKOFF, seed);
    long now = 0;
    for (int i = 0; i < 10; i++) {
      now = run(state, UNREACHABLE);
    }
    state.connected(now);
    assertThat(state.tryStart(now)).isTrue();
  }

  @ParameterizedTest
  @Seeds(count = 20)
  void givenRunsThatBreakTheConnection_whenThePeerAlwaysReconnects_thenTheyBecomeRare(long seed) {
    TaskState state = requested(Backoff.of(Duration.ofHours(1)), seed);
    int runs = 0;
    for (; state.due() < 3_600 * SECOND && runs < 1_000; runs++) {
      state.connected(run(state, Outcome.RETRY));
    }
    assertThat(runs).isBetween(15, 20);
  }

  @Test
  void givenABackoff_whenAnUrgentStepRuns_thenTheRestOfTheBackoffStays() {
    TaskState state = requested(BACKOFF, 1);
    run(state, Outcome.RETRY);
    long end = state.due();
    state.requestUrgently(1);
    assertThat(run(state, Outcome.Step.CONTINUE)).isEqualTo(1);
    assertThat(state.due()).isEqualTo(end);
  }

  @Test
  void givenAnAttemptLongerThanItsInterval_whenItFails_thenTheNextFollowsASecondLater() {
    TaskState state = requested(Backoff.of(Duration.ofMinutes(1)), 1);
    run(state, new Outcome.Failed(null, Duration.ofMinutes(5)));
    assertThat(state.due()).isEqualTo(SECOND);
  }

  @Test
  void givenARun_whenTheTaskIsClosed_thenNoOtherStarts() {
    TaskState state = requested(BACKOFF, 1);
    state.tryStart(0);
    state.close();
    state.finish(0, Outcome.AGAIN);
    state.requestUrgently(0);
    assertThat(state.due()).isEqualTo(TaskState.NEVER);
  }

  @Test
  void givenTasksThatFailTogether_whenTheyRetry_thenTheySpreadOverTheLongestDelay() {
    Set<Long> seconds = new HashSet<>();
    for (long seed = 1; seed <= 200; seed++) {
      TaskState state = requested(BACKOFF, seed);
      while (state.due() < 120 * SECOND) {
        run(state, UNREACHABLE);
      }
      seconds.add(state.due() / SECOND);
    }
    assertThat(seconds).hasSizeGreaterThan(20);
  }
}
