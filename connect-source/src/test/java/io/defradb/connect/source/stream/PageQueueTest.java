package io.defradb.connect.source.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.defradb.client.Change;
import io.defradb.client.ChangePage;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.connect.data.Struct;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PageQueueTest {
  private static final int FULL_ENTRIES = 1000;
  private static final long FULL_BYTES = 1 << 20;

  private final PageQueue queue = new PageQueue(FULL_ENTRIES, FULL_BYTES);
  private final AtomicInteger added = new AtomicInteger();
  private Thread reader = new Thread();

  /** Adds the same page until the queue is full, and waits there. */
  private void fill(int entries, long bytes) {
    List<Change<Struct>> changes = Collections.nCopies(entries, null);
    var page = new ChangePage<>("feed", changes, 1, "", 1, bytes);
    reader =
        new Thread(() -> {
          try {
            while (true) {
              queue.put(page);
              added.incrementAndGet();
            }
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        });
    reader.start();
    awaitFull();
  }

  private void awaitFull() {
    await().until(() -> reader.getState() == Thread.State.WAITING);
  }

  @AfterEach
  void stop() throws InterruptedException {
    reader.interrupt();
    reader.join();
  }

  @Test
  void givenFullPages_whenNobodyTakesThem_thenTwoWait() {
    fill(FULL_ENTRIES, 100);
    assertThat(added).hasValue(2);
  }

  @Test
  void givenLargeDocuments_whenNobodyTakesThem_thenTheirBytesCount() {
    fill(1, 3 * FULL_BYTES);
    assertThat(added).hasValue(2);
  }

  @Test
  void givenSmallPages_whenNobodyTakesThem_thenAsManyWaitAsMakeTwoFullOnes() {
    fill(FULL_ENTRIES / 10, 100);
    assertThat(added.get()).isBetween(20, 22);
  }

  @Test
  void givenEmptyPages_whenNobodyTakesThem_thenEvenTheyHaveABound() {
    fill(0, 0);
    int before = added.get();
    assertThat(queue.poll()).isNotNull();
    await().until(() -> added.get() == before + 1);
    assertThat(before).isLessThan(1000);
  }
}
