package io.defradb.connect.iceberg;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.testing.Seeds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * Random changes and erasures, written by tasks that are killed, become zombies, lose responses of
 * the catalog, and run in the middle of each other's commits.
 */
@Tag("slow")
class TasksSimulationTest extends LakeFixture {
  private static final int STEPS = 25;

  private final List<TestTask> idle = new ArrayList<>();
  private final Map<String, String> expected = new TreeMap<>();
  private final List<String> erased = new ArrayList<>();
  private Random random;
  private int depth;

  @ParameterizedTest
  @Seeds(name = "iceberg", count = 1)
  void givenFaults_whenTheTopicIsWritten_thenTheTableEqualsTheCollection(int seed)
      throws Exception {
    random = new Random(seed);
    lake.settings.put(
        "iceberg.tables.default-partition-by", seed % 2 == 0 ? "" : "truncate(age, 50)");
    lake.settings.put("iceberg.tables.max-snapshots", "5");
    Thread test = Thread.currentThread();
    TestFiles.beforeChange =
        location -> {
          if (Thread.currentThread() == test) {
            disturb();
          }
        };
    LossyDriver.losesResponse = () -> random.nextInt(25) == 0;
    for (int step = 0; step < STEPS; step++) {
      IntStream.range(0, 4).forEach(i -> change());
      runATask();
      if (lake.catalog.tableExists(TestLake.USERS)) {
        assertThat(lake.users()).map(row -> row.split(" ")[0]).doesNotHaveDuplicates();
      }
    }
    TestFiles.beforeChange = location -> {};
    LossyDriver.losesResponse = () -> false;
    lake.write(topic);
    idle.forEach(zombie -> zombie.poll(3));
    lake.write(topic);

    assertThat(lake.users()).containsExactlyElementsOf(expected.values());
    String content = lake.content();
    assertThat(erased).noneMatch(docId -> content.contains(name(docId)));
  }

  private void change() {
    String docId = "d" + random.nextInt(40);
    int kind = random.nextInt(40);
    if (kind == 0) {
      topic.erase(docId);
      erased.add(docId);
      expected.remove(docId);
    } else if (kind < 6) {
      topic.delete(docId);
      expected.remove(docId);
    } else {
      int age = random.nextInt(100);
      topic.put(docId, name(docId), age);
      if (!erased.contains(docId)) {
        expected.put(docId, docId + " " + name(docId) + " " + age);
      }
    }
  }

  private static String name(String docId) {
    return "name-" + docId + "-end";
  }

  /** Polls a task, which may be new. Earlier owners of its partition continue as zombies. */
  private void runATask() {
    TestTask task =
        idle.size() < 2 || (idle.size() < 4 && random.nextInt(5) == 0)
            ? lake.start().open(topic, random.nextInt(2))
            : idle.remove(random.nextInt(idle.size()));
    depth++;
    try {
      task.poll(1 + random.nextInt(12));
      idle.add(task);
    } catch (ErasureTest.Kill e) {
      task.task.stop();
    } finally {
      depth--;
    }
  }

  private void disturb() {
    int fault = random.nextInt(60);
    if (fault == 0) {
      ErasureTest.Kill.now();
    } else if (fault == 1) {
      throw new UncheckedIOException(new IOException("The storage is down"));
    } else if (fault < 8 && depth == 1) {
      runATask();
    }
  }
}
