package io.defradb.replication.follow;

import io.defradb.libp2p.transport.EventLoop;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Groups the steps of one activity, such as the use of a connection, which run as {@link
 * SerialTasks}. The first failure ends the activity, and no step runs after its end. Only {@link
 * #execute} and {@link #after} may be called from outside these tasks.
 */
public final class TaskScope implements Executor, AutoCloseable {
  private final SerialTasks tasks;
  private final Consumer<Throwable> onFailure;
  private final Set<Delay> delays = new HashSet<>();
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
    var unused =
        operation.whenComplete(
            (result, failure) ->
                execute(failure == null ? () -> step.accept(result) : () -> fail(failure)));
  }

  /** Runs a step after a delay. After the timer was cancelled, the step does not run. */
  public EventLoop.Timer schedule(Duration time, Runnable step) {
    var delay = new Delay();
    if (!isClosed) {
      delays.add(delay);
      delay.timer =
          tasks.schedule(
              time,
              () -> {
                if (delays.remove(delay)) {
                  run(step);
                }
              });
    }
    return delay;
  }

  /** Ends the scope with a failure, unless it is closed. */
  public void fail(Throwable failure) {
    if (!isClosed) {
      close();
      Throwable cause = failure.getCause();
      onFailure.accept(failure instanceof CompletionException && cause != null ? cause : failure);
    }
  }

  @Override
  public void close() {
    isClosed = true;
    delays.forEach(delay -> delay.timer.cancel());
    delays.clear();
  }

  private final class Delay implements EventLoop.Timer {
    private EventLoop.Timer timer = () -> {};

    @Override
    public void cancel() {
      delays.remove(this);
      timer.cancel();
    }
  }
}
