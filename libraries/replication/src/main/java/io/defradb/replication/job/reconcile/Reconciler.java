package io.defradb.replication.job.reconcile;

import io.defradb.schedule.Outcome;
import io.defradb.schedule.Scheduler;
import io.defradb.schedule.Task;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/** Runs the questions to one peer at the times that {@link Timing} decides. Thread-safe. */
final class Reconciler {
  private final Scheduler scheduler;
  private final Timing timing;
  private final Map<Question, Task> tasks = new EnumMap<>(Question.class);
  private Budget budget;

  Reconciler(Scheduler scheduler, Timing timing) {
    this.scheduler = scheduler;
    this.timing = timing;
    this.budget = Budget.unused(now());
  }

  /** Makes a task the one that asks a question. */
  synchronized void put(Question question, Task task) {
    tasks.put(question, task);
  }

  /** Returns the open task of a question. */
  synchronized Optional<Task> task(Question question) {
    return Optional.ofNullable(tasks.get(question)).filter(task -> !task.isClosed());
  }

  synchronized boolean isUnused() {
    return tasks.values().stream().allMatch(Task::isClosed);
  }

  void note(Occasion occasion) {
    for (Question question : occasion.questions) {
      task(question).ifPresent(task -> request(task, decide(occasion, question)));
    }
  }

  private synchronized Timing.Request decide(Occasion occasion, Question question) {
    Timing.Request request = timing.on(occasion, question, budget, now());
    budget = request.budget();
    return request;
  }

  private void request(Task task, Timing.Request request) {
    switch (request.priority()) {
      case NONE -> {}
      case IF_IDLE -> {
        if (task.isIdle()) {
          task.request(scheduler.vary(request.delay()));
        }
      }
      case NORMAL -> task.request(request.delay());
      case URGENT -> task.requestUrgently(request.delay());
      case FRESH -> {
        task.resetBackoff();
        task.request(request.delay());
      }
    }
  }

  synchronized Outcome answered(Question question, Answer answer) {
    Timing.Next next = timing.after(question, answer, budget, now());
    budget = next.budget();
    return next.outcome();
  }

  synchronized void charge(Duration scanTime, long namedDocuments) {
    budget = budget.charged(scanTime, namedDocuments);
  }

  synchronized boolean mayPostpone() {
    return Timing.mayPostpone(budget);
  }

  private long now() {
    return scheduler.loop().nanoTime();
  }
}
