package io.defradb.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class IdleTriggerTest {
  private final AtomicLong lastSeq = new AtomicLong(5_000);
  private final AtomicInteger tidied = new AtomicInteger();
  private final IdleTrigger quiet = new IdleTrigger(lastSeq::get, tidied::incrementAndGet);

  @Test
  void givenWhatWasThereAtTheStart_whenNothingIsCommitted_thenNothingIsTidied() {
    quiet.run();
    quiet.run();

    assertThat(tidied).hasValue(0);
  }

  @Test
  void givenManyCommits_whenTheyContinue_thenNothingIsTidiedUntilTheyEnd() {
    for (int i = 0; i < 5; i++) {
      lastSeq.addAndGet(IdleTrigger.COMMITS_MIN);
      quiet.run();
      assertThat(tidied).hasValue(0);
    }
    quiet.run();
    quiet.run();

    assertThat(tidied).as("once").hasValue(1);
  }

  @Test
  void givenFewCommits_whenQuiet_thenTheyWaitForMore() {
    lastSeq.addAndGet(IdleTrigger.COMMITS_MIN - 1);
    quiet.run();
    quiet.run();
    assertThat(tidied).hasValue(0);

    lastSeq.incrementAndGet();
    quiet.run();
    quiet.run();
    assertThat(tidied).hasValue(1);
  }
}
