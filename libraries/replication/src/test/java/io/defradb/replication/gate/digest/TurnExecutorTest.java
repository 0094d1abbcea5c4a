package io.defradb.replication.gate.digest;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class TurnExecutorTest {
  private static final int TURNS = 50;

  @Test
  void givenAThousandLongScans_thenFourRunAtATimeAndAShortTaskDoesNotWaitForThem() {
    Queue<Runnable> worker = new ArrayDeque<>();
    var turns = new TurnExecutor(worker::add);
    Set<Integer> running = new HashSet<>();
    List<Integer> counts = new ArrayList<>();
    List<String> finished = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      int scan = i;
      var done = new AtomicInteger();
      turns.execute(() -> {
        if (done.incrementAndGet() == 2) {
          running.add(scan);
          counts.add(running.size());
        }
        return done.get() == TURNS && running.remove(scan) && finished.add("long");
      });
    }
    turns.execute(() -> finished.add("short"));

    while (!worker.isEmpty()) {
      worker.remove().run();
    }

    assertThat(Collections.max(counts)).isEqualTo(4);
    assertThat(finished).hasSize(1_001).startsWith("short");
  }
}
