package io.defradb.logging;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.slf4j.event.EventRecordingLogger;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.SubstituteLogger;

class TaskFailuresTest {
  private final Queue<SubstituteLoggingEvent> lines = new ArrayDeque<>();
  private long nanos;
  private final TaskFailures failures =
      new TaskFailures(
          new EventRecordingLogger(new SubstituteLogger("db", lines, false), lines), () -> nanos);

  private static void fail() {
    throw new IllegalStateException("broken");
  }

  private static void overflow() {
    throw new StackOverflowError();
  }

  @Test
  void givenExceptionsAndErrors_whenTasksRun_thenEachIsCountedByItsName() {
    assertThat(failures.run("Sweeping", TaskFailuresTest::fail)).isFalse();
    assertThat(failures.run("Sweeping", TaskFailuresTest::overflow)).isFalse();
    assertThat(failures.run("Flushing", () -> {})).isTrue();

    assertThat(failures.counts()).containsExactly(entry("Flushing", 0L), entry("Sweeping", 2L));
  }

  @Test
  void givenAFailureEverySecond_whenMinutesPass_thenEachMinuteHasOneLine() {
    for (int second = 0; second < 150; second++) {
      nanos = Duration.ofSeconds(second).toNanos();
      failures.run("Sweeping", TaskFailuresTest::fail);
    }

    assertThat(lines)
        .map(SubstituteLoggingEvent::getMessage)
        .containsExactly(
            "Error=java.lang.IllegalStateException: broken Failures=1 Sweeping failed",
            "Error=java.lang.IllegalStateException: broken Failures=61 Sweeping failed",
            "Error=java.lang.IllegalStateException: broken Failures=121 Sweeping failed");
  }

  @Test
  void givenTwoTasks_whenBothFail_thenOnlyTheUnexpectedFailureHasAStackTrace() {
    failures.record("Sweeping", new IllegalStateException());
    failures.record("Flushing", new DefraException(ErrorCode.STORAGE_FAILED, "no disk"));

    assertThat(lines).map(line -> line.getThrowable() != null).containsExactly(true, false);
  }

  @Test
  void givenAFullDisk_whenATaskCannotWrite_thenItsFailureIsNotCounted() {
    Runnable writing =
        () -> {
          throw new DefraException(ErrorCode.STORAGE_FULL, "no space");
        };

    assertThat(failures.run("Flushing", writing)).isFalse();

    assertThat(failures.counts()).containsExactly(entry("Flushing", 0L));
  }

  @Test
  void givenAHandlerOfTheProcess_whenATaskLacksMemory_thenOnlyThatErrorReachesIt() {
    var lack = new OutOfMemoryError("in a test");
    List<Throwable> handled = new ArrayList<>();
    Thread.UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
    Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> handled.add(failure));
    try {
      failures.run("Sorting", TaskFailuresTest::overflow);
      failures.record("Sorting", lack);
    } finally {
      Thread.setDefaultUncaughtExceptionHandler(before);
    }

    assertThat(handled).containsExactly(lack);
    assertThat(failures.counts()).containsEntry("Sorting", 2L);
  }
}
