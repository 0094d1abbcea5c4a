package io.defradb.replication.job.reconcile;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;

import io.defradb.retry.Backoff;
import io.defradb.schedule.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * The rules for when a peer is asked. They are pure functions of an event, the peer's {@link
 * Budget} and the time.
 *
 * @param vary shortens a pause by up to a tenth
 * @param spread shortens a pause by up to a half, to spread the checks of many devices
 */
record Timing(UnaryOperator<Duration> vary, UnaryOperator<Duration> spread) {

  private static final Duration EXCHANGE_PAUSE_MAX = ofMinutes(15);
  private static final List<Duration> EXCHANGE_PAUSES =
      Backoff.doubling(ofMinutes(1), EXCHANGE_PAUSE_MAX).steps();
  private static final Duration CHECK_PAUSE = ofHours(6);
  private static final Duration CONFIRMATION_PAUSE = ofMinutes(5);
  private static final Duration EARLY_CONFIRMATION = ofSeconds(5);

  /** The wait for a backlog or for the head exchange, which go first on a new connection. */
  private static final Duration TURN = ofSeconds(20);

  /** A check waits at most this many times for a backlog, whose documents it would all name. */
  private static final int POSTPONEMENTS_MAX = 180;

  /** A peer that keeps changing a withheld document causes at most one check in this time. */
  private static final Duration CONFLICT_PAUSE = ofMinutes(15);

  /** The last pushes of the previous flows end within this time. */
  private static final Duration LAST_PUSHES = ofSeconds(10);

  /** How a request relates to the plan and the backoff that a question has. */
  enum Priority {
    /** Nothing is requested. */
    NONE,
    /** It is requested only if no run is planned, and its delay is then varied. */
    IF_IDLE,
    /** It also waits for the backoff. */
    NORMAL,
    /** It does not wait for the backoff. */
    URGENT,
    /** The backoff begins again. */
    FRESH
  }

  record Request(Priority priority, Duration delay, Budget budget) {}

  record Next(Outcome outcome, Budget budget) {}

  /** Returns the pauses after failures, and after {@link Answer#OPEN} unless that has its own. */
  static Backoff backoff(Question question) {
    return switch (question) {
      case HEADS -> Backoff.doubling(ofSeconds(10), EXCHANGE_PAUSE_MAX);
      case CHECK -> Backoff.doubling(ofMinutes(1), CHECK_PAUSE);
      case KEEPER -> Backoff.doubling(ofSeconds(20), ofHours(6));
      case UNAPPLIED -> Backoff.doubling(ofSeconds(2), ofSeconds(20));
      case PROBLEMS -> Backoff.intervals(Backoff.doubling(ofMinutes(10), ofHours(3)).steps());
      case REJECTED -> Backoff.doubling(ofSeconds(2), ofMinutes(5));
      case WITHHELD, CONFIRMATION -> Backoff.LOCAL;
    };
  }

  /** Decides how an occasion brings one of its questions forward. */
  Request on(Occasion occasion, Question question, Budget budget, long now) {
    return switch (question) {
      case HEADS -> new Request(Priority.NORMAL, Duration.ZERO, budget.withFruitless(0));
      case CHECK -> check(occasion, budget, now);
      case KEEPER -> new Request(Priority.URGENT, Duration.ZERO, budget);
      case UNAPPLIED -> new Request(Priority.NORMAL, ofSeconds(1), budget);
      case PROBLEMS -> new Request(Priority.FRESH, vary.apply(TURN), budget);
      case REJECTED -> new Request(Priority.NORMAL, ofSeconds(2), budget);
      case WITHHELD -> new Request(Priority.NORMAL, LAST_PUSHES, budget);
      case CONFIRMATION ->
          occasion == Occasion.FAR_AHEAD
              ? new Request(Priority.NORMAL, EARLY_CONFIRMATION, budget)
              : new Request(Priority.IF_IDLE, CONFIRMATION_PAUSE, budget);
    };
  }

  /** A check comes forward only as far as the cost of the last check allows. */
  private Request check(Occasion occasion, Budget budget, long now) {
    boolean isConflict = occasion == Occasion.CONFLICT;
    if (isConflict && now - budget.conflictsFrom() < 0) {
      return new Request(Priority.NONE, Duration.ZERO, budget);
    }
    Duration left = Duration.ofNanos(Math.max(0, budget.checkDue() - now));
    Duration pause = spread.apply(TURN).plus(Budget.min(left, spread.apply(budget.burden())));
    Budget next = isConflict ? budget.withConflictsFrom(now + CONFLICT_PAUSE.toNanos()) : budget;
    return new Request(Priority.NORMAL, pause, next.withCheckDue(now + pause.toNanos()));
  }

  /** Decides when a question is asked again. */
  Next after(Question question, Answer answer, Budget budget, long now) {
    if (answer == Answer.NOTHING) {
      return new Next(Outcome.DONE, budget);
    }
    boolean isMore = answer == Answer.MORE;
    return switch (question) {
      case HEADS -> afterExchange(answer, budget);
      case CHECK -> afterCheck(answer, budget, now);
      case KEEPER, UNAPPLIED, REJECTED ->
          new Next(isMore ? Outcome.Step.CONTINUE : Outcome.RETRY, budget);
      case PROBLEMS ->
          answer == Answer.BUSY ? repeat(TURN, budget) : new Next(Outcome.RETRY, budget);
      case WITHHELD -> repeat(LAST_PUSHES, budget);
      case CONFIRMATION ->
          repeat(isMore ? EARLY_CONFIRMATION : vary.apply(CONFIRMATION_PAUSE), budget);
    };
  }

  /** The pauses double while collections differ in documents that neither side can use. */
  private Next afterExchange(Answer answer, Budget budget) {
    int fruitless =
        answer == Answer.OPEN ? Math.min(budget.fruitless() + 1, EXCHANGE_PAUSES.size() - 1) : 0;
    return repeat(vary.apply(EXCHANGE_PAUSES.get(fruitless)), budget.withFruitless(fruitless));
  }

  /** Documents that a cheap check has not repaired are checked again soon. */
  private Next afterCheck(Answer answer, Budget budget, long now) {
    if (answer == Answer.BUSY) {
      return repeat(vary.apply(TURN), budget.withPostponements(budget.postponements() + 1));
    }
    Duration pause = spread.apply(CHECK_PAUSE.plus(budget.burden()));
    Budget next = budget.withPostponements(0).withCheckDue(now + pause.toNanos());
    return answer == Answer.OPEN && budget.burden().isZero()
        ? new Next(Outcome.RETRY, next)
        : repeat(pause, next);
  }

  static boolean mayPostpone(Budget budget) {
    return budget.postponements() < POSTPONEMENTS_MAX;
  }

  private static Next repeat(Duration pause, Budget budget) {
    return new Next(new Outcome.Repeat(pause), budget);
  }
}
