package io.defradb.replication.job.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.schedule.Outcome;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimingTest {
  private static final long MINUTE = Duration.ofMinutes(1).toNanos();
  private final Timing timing = new Timing(pause -> pause, pause -> pause);
  private final Budget unused = Budget.unused(0);

  @ParameterizedTest
  @CsvSource({
    "IDENTIFIED, HEADS, NORMAL, PT0S",
    "DOUBT, CHECK, NORMAL, PT20S",
    "CONFLICT, CHECK, NORMAL, PT20S",
    "KEEPER_IN_DOUBT, KEEPER, URGENT, PT0S",
    "REPLICATOR_STARTED, UNAPPLIED, NORMAL, PT1S",
    "REPLICATOR_STARTED, PROBLEMS, FRESH, PT20S",
    "NOT_SHOWN, UNAPPLIED, NORMAL, PT1S",
    "REJECTION, REJECTED, NORMAL, PT2S",
    "FLOWS_OR_LOG_CHANGED, WITHHELD, NORMAL, PT10S",
    "UNCONFIRMED, CONFIRMATION, IF_IDLE, PT5M",
    "FAR_AHEAD, CONFIRMATION, NORMAL, PT5S"
  })
  void givenAnOccasion_thenItsQuestionIsRequested(
      Occasion occasion, Question question, Timing.Priority priority, Duration delay) {
    assertThat(occasion.questions).contains(question);
    assertThat(timing.on(occasion, question, unused, 0))
        .extracting(Timing.Request::priority, Timing.Request::delay)
        .containsExactly(priority, delay);
  }

  @ParameterizedTest
  @CsvSource({
    "HEADS, SETTLED, PT1M",
    "HEADS, OPEN, PT2M",
    "CHECK, SETTLED, PT6H",
    "CHECK, BUSY, PT20S",
    "CHECK, OPEN, backoff",
    "CHECK, NOTHING, never",
    "KEEPER, OPEN, backoff",
    "KEEPER, NOTHING, never",
    "UNAPPLIED, OPEN, backoff",
    "UNAPPLIED, MORE, at once",
    "UNAPPLIED, NOTHING, never",
    "PROBLEMS, OPEN, backoff",
    "PROBLEMS, BUSY, PT20S",
    "REJECTED, OPEN, backoff",
    "REJECTED, MORE, at once",
    "WITHHELD, OPEN, PT10S",
    "WITHHELD, NOTHING, never",
    "CONFIRMATION, OPEN, PT5M",
    "CONFIRMATION, MORE, PT5S",
    "CONFIRMATION, NOTHING, never"
  })
  void givenAnAnswer_thenTheQuestionIsRepeated(Question question, Answer answer, String when) {
    Outcome expected =
        switch (when) {
          case "never" -> Outcome.DONE;
          case "backoff" -> Outcome.RETRY;
          case "at once" -> Outcome.Step.CONTINUE;
          default -> new Outcome.Repeat(Duration.parse(when));
        };

    assertThat(timing.after(question, answer, unused, 0).outcome()).isEqualTo(expected);
  }

  /** The columns are the last two scans, the named documents, and the additional pause. */
  @ParameterizedTest
  @CsvSource({
    "PT5S, PT5S, 500, PT0S",
    "PT0S, PT1H, 0, PT0S",
    "PT8S, PT6S, 0, PT10000S",
    "PT0S, PT0S, 530, PT1H",
    "PT1H, PT1H, 0, PT168H"
  })
  void givenTheCostOfACheck_thenNoOccasionBringsTheNextCheckBeforeItsPause(
      Duration earlier, Duration scan, long named, Duration pause) {
    Budget charged = unused.charged(earlier, 0).charged(scan, named);
    Timing.Next next = timing.after(Question.CHECK, Answer.SETTLED, charged, 0);

    assertThat(next.outcome()).isEqualTo(new Outcome.Repeat(pause.plusHours(6)));
    assertThat(timing.on(Occasion.DOUBT, Question.CHECK, next.budget(), 0).delay())
        .isEqualTo(pause.plusSeconds(20));
  }

  @Test
  void givenACostlyCheckWithUnrepairedDocuments_thenItIsNotRepeatedSoon() {
    assertThat(
            timing
                .after(Question.CHECK, Answer.OPEN, unused.charged(Duration.ZERO, 530), 0)
                .outcome())
        .isEqualTo(new Outcome.Repeat(Duration.ofHours(7)));
  }

  @ParameterizedTest
  @CsvSource({"14, NONE", "15, NORMAL"})
  void givenASecondConflict_thenItCausesACheckOnlyAfterAQuarterOfAnHour(
      long minutes, Timing.Priority priority) {
    Budget first = timing.on(Occasion.CONFLICT, Question.CHECK, unused, 0).budget();

    assertThat(timing.on(Occasion.CONFLICT, Question.CHECK, first, minutes * MINUTE).priority())
        .isEqualTo(priority);
  }

  @Test
  void givenFruitlessExchanges_thenThePauseDoublesUntilThePeerConnectsAgain() {
    Budget budget = unused;
    for (int minutes : List.of(2, 4, 8, 15, 15)) {
      Timing.Next next = timing.after(Question.HEADS, Answer.OPEN, budget, 0);
      assertThat(next.outcome()).isEqualTo(new Outcome.Repeat(Duration.ofMinutes(minutes)));
      budget = next.budget();
    }

    assertThat(timing.on(Occasion.IDENTIFIED, Question.HEADS, budget, 0).budget())
        .isEqualTo(unused);
  }

  @Test
  void givenABacklogThatNeverEnds_thenACheckWaitsForAnHour() {
    Budget budget = unused;
    Duration waited = Duration.ZERO;
    while (Timing.mayPostpone(budget)) {
      Timing.Next next = timing.after(Question.CHECK, Answer.BUSY, budget, 0);
      waited = waited.plus(((Outcome.Repeat) next.outcome()).delay());
      budget = next.budget();
    }

    assertThat(waited).isEqualTo(Duration.ofHours(1));
    assertThat(Timing.mayPostpone(timing.after(Question.CHECK, Answer.SETTLED, budget, 0).budget()))
        .isTrue();
  }
}
