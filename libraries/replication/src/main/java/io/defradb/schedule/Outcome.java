package io.defradb.schedule;

import io.defradb.error.Causes;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The result of one run of a {@link Task}, which determines the next run. */
public sealed interface Outcome {
  /** The run has succeeded, and the task waits for a request. */
  Outcome DONE = new Pause(Duration.ZERO);

  /** The run has succeeded, and more work is left. */
  Outcome AGAIN = new Repeat(Duration.ZERO);

  /** The run has not achieved its aim, and is repeated after the backoff. */
  Outcome RETRY = failed(null);

  /** The run has succeeded. The next one starts after {@code delay}, or earlier on request. */
  record Repeat(Duration delay) implements Outcome {
    @Override
    public CompletionStage<Outcome> now() {
      return CompletableFuture.completedFuture(this);
    }
  }

  /** The run has succeeded. The next one needs a request, and waits for {@code length}. */
  record Pause(Duration length) implements Outcome {
    @Override
    public CompletionStage<Outcome> now() {
      return CompletableFuture.completedFuture(this);
    }
  }

  /**
   * The run has failed, and is repeated after the backoff.
   *
   * @param elapsed time that counts towards the backoff, such as that of a slow attempt
   */
  record Failed(@Nullable Throwable cause, Duration elapsed) implements Outcome {
    public Failed {
      cause = Causes.ofNullable(cause);
    }

    @Override
    public CompletionStage<Outcome> now() {
      return CompletableFuture.completedFuture(this);
    }
  }

  /** The run was one step of an attempt whose result is open, so the backoff stays as it is. */
  enum Step implements Outcome {
    /** The next step starts as soon as the backoff allows it. */
    CONTINUE,
    /** The next step needs a request. */
    WAIT;

    @Override
    public CompletionStage<Outcome> now() {
      return CompletableFuture.completedFuture(this);
    }
  }

  static Outcome failed(@Nullable Throwable cause) {
    return new Failed(cause, Duration.ZERO);
  }

  /**
   * Returns this outcome as a completed stage. A default method would make each subtype initialize
   * this interface, whose constants initialize the subtypes, so two threads could deadlock.
   */
  CompletionStage<Outcome> now();
}
