package io.defradb.connect.iceberg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class ErasureTest extends LakeFixture {

  /** Ends a task as a kill does, without a retry or a cleanup. */
  static final class Kill extends Error {
    private static final long serialVersionUID = 1;

    static void now() {
      throw new Kill();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "name"})
  void givenDeletedRowsAndOrphans_whenErasedAndRepeated_thenNoFileHasTheValue(String partitioning)
      throws Exception {
    lake.settings.put("iceberg.tables.default-partition-by", partitioning);
    TestTask task = lake.start().open(topic, 0, 1);
    topic.put("z", "Zed", 1);
    task.drain();
    List<Path> untouched = lake.files(".parquet");
    topic.put("a", "secret 1", 1);
    topic.put("e", "secret 1", 1);
    topic.put("b", "Bob", 1);
    topic.put("c", "Bob", 1);
    task.drain();
    topic.put("a", "secret 2", 1);
    topic.delete("c");
    task.drain();
    topic.put("a", "secret 3", 1);
    TestLake.before(".metadata.json", Kill::now);
    assertThatThrownBy(task::drain).isInstanceOf(Kill.class);
    assertThat(lake.content()).contains("secret 1", "secret 2", "secret 3");

    topic.erase("a");
    topic.erase("e");
    topic.erase("unknown");
    lake.write(topic);
    assertThat(lake.content()).doesNotContain("secret");
    topic.put("a", "secret 1", 1);
    lake.write(topic);

    assertThat(lake.content()).doesNotContain("secret");
    assertThat(lake.users()).containsExactly("b Bob 1", "z Zed 1");
    assertThat(lake.files(".parquet")).containsAll(untouched);
  }

  @Test
  void givenATagThatStopsAnErasure_whenItIsRemoved_thenTheNextTaskCompletesIt() throws Exception {
    topic.put("a", "secret", 1);
    topic.put("b", "Bob", 1);
    lake.write(topic);
    lake.table()
        .manageSnapshots()
        .createTag("audit", lake.table().currentSnapshot().snapshotId())
        .commit();
    topic.send("a", null).headers().addBoolean("defradb.erased", true);
    assertThatThrownBy(() -> lake.write(topic)).hasMessageContaining("audit");

    lake.table().manageSnapshots().removeTag("audit").commit();
    lake.write(topic);

    assertThat(lake.content()).doesNotContain("secret");
    assertThat(lake.users()).containsExactly("b Bob 1");
    assertThat(metric("TotalNumberOfPurges")).isOne();
  }

  @Test
  void givenAnUncommittedFileOfAnotherTask_whenAnErasureDeletesIt_thenThatTaskWritesItAgain()
      throws Exception {
    topic.put("a", "secret", 1);
    lake.write(topic);
    TestTask erasing = lake.start().open(topic, 1);
    TestTask writing = lake.start().open(topic, 0);
    topic.erase("a");
    topic.put("b", "Bob", 1);
    TestLake.before(".metadata.json", erasing::drain);
    writing.drain();

    assertThat(lake.content()).doesNotContain("secret");
    assertThat(lake.users()).containsExactly("b Bob 1");
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 4})
  void givenAnotherExpiry_whenItCollidesWithACommitOfAnErasure_thenNothingFails(int earlierCommits)
      throws Exception {
    TestTask task = lake.start().open(topic, 0, 1);
    topic.put("a", "secret", 1);
    topic.put("b", "Bob", 1);
    task.drain();

    topic.erase("a");
    afterCommits(
        earlierCommits,
        () -> lake.table().expireSnapshots().expireOlderThan(Long.MAX_VALUE).commit());
    task.drain();

    assertThat(metric("TotalNumberOfRetries")).isZero();
    assertThat(metric("TotalNumberOfPurges")).isOne();
    assertThat(lake.content()).doesNotContain("secret");
    assertThat(lake.users()).containsExactly("b Bob 1");
  }

  /** Runs an action just before a commit, once some others have passed. */
  private static void afterCommits(int count, Runnable action) {
    TestLake.before(".metadata.json", count == 0 ? action : () -> afterCommits(count - 1, action));
  }
}
