package io.defradb.connect.iceberg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A table that cannot continue fails its task, after the other tables have committed. */
@Tag("slow")
class FailedTableTest extends LakeFixture {
  @Test
  void givenARejectedRecord_whenAnotherTableHasABacklog_thenThatIsCommittedBeforeTheFailure()
      throws Exception {
    lake.settings.put("iceberg.control.commit.interval-ms", "3600000");
    var broken = new TestTopic("shop.Broken", 1);
    broken.send("a", "not an event");
    for (int age = 0; age < 6; age++) {
      topic.put("d" + age, "Dan", age);
    }
    TestTask task = lake.start().open(broken, 0).open(topic, 0, 1);

    assertThat(task.poll(1)).isTrue();
    assertThatThrownBy(task::drain).hasMessageContaining("shop.Broken-0 at offset 0 is rejected");

    assertThat(lake.users()).hasSize(6);
  }
}
