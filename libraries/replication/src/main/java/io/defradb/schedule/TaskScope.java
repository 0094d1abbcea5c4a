package io.defradb.schedule;

import io.defradb.error.Causes;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.retry.Backoff;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Groups the steps of one activity, such as the use of a connection, which run as {@link
 * SerialTasks}. The first failure ends the activity, and no step runs after its end. Only {@link
 * #execute} and {@link #after} may be called from outside these tasks.
 */
public final class TaskScope implements Executor, AutoCloseable {
  private final SerialTasks tasks;
  private final Consumer<Throwable> onFailure;
  private final Set<Task> open = new LinkedHashSet<>();
  private boolean isClosed;

  /** Creates a scope. {@code onFailure} is called at most once, after the scope was closed. */
  public TaskScope(SerialTasks tasks, Consumer<Throwable> onFailure) {
    this.tasks = tasks;
    this.onFailure = onFailure;
  }

  @Override
  public void execute(Runnable step) {
    tasks.execute(() -> run(step));
  }

  /** Runs a step at once, unless the scope is closed. */
  public void run(Runnable step) {
    try {
      if (!isClosed) {
        step.run();
      }
    } catch (RuntimeException failure) {
      fail(failure);
    }
  }

  /** Runs a step with the result of an operation. A failure of the operation ends the scope. */
  public <T> void after(CompletionStage<T> operation, Consumer<T> step) {
    var _ =
        operation.whenComplete((result, failure) ->
            execute(failure == null ? () -> step.accept(result) : () -> fail(failure)));
  }

  /** Creates a task whose job is a step of this scope. It is closed with the scope. */
  public Task task(Backoff backoff, Supplier<Outcome> job) {
    var task = new Task(tasks.scheduler, this, backoff, () -> outcome(job).now(), outcome -> {});
    if (isClosed) {
      task.close();
    } else {
      open.add(task);
    }
    return task;
  }

  private Outcome outcome(Supplier<Outcome> job) {
    try {
      return job.get();
    } catch (RuntimeException failure) {
      fail(failure);
      return Outcome.DONE;
    }
  }

  /** Runs a step after a delay. After the timer was cancelled, the step does not run. */
  public EventLoop.Timer schedule(Duration delay, Runnable step) {
    var isCancelled = new AtomicBoolean();
    EventLoop.Timer timer =
        tasks
            .scheduler
            .loop()
            .schedule(
                delay,
                () ->
                    execute(() -> {
                      if (!isCancelled.get()) {
                        step.run();
                      }
                    }));
    return () -> {
      isCancelled.set(true);
      timer.cancel();
    };
  }

  /** Ends the scope with a failure, unless it is closed. */
  public void fail(Throwable failure) {
    if (!isClosed) {
      close();
      onFailure.accept(Causes.of(failure));
    }
  }

  @Override
  public void close() {
    isClosed = true;
    open.forEach(Task::close);
    open.clear();
  }
}
