package io.defradb.connect.iceberg;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.header.Headers;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Reports a source that takes a first snapshot, although the table has its earlier events. */
class UnmarkedSnapshotsTest extends LakeFixture {
  private static final String METRIC = "TotalNumberOfUnmarkedSnapshots";

  @BeforeEach
  void beginFirstSnapshot() {
    topic.seq = 5;
    read("a", "first");
    lake.write(topic);
  }

  @Test
  void givenASnapshotThatContinuesOrIsMarkedAsRepeated_thenNothingIsReported() throws Exception {
    read("b", "last");
    TestTask task = lake.start().open(topic, 0, 1);
    task.drain();
    read("a", "incremental");
    read("b", "last").addBoolean("defradb.snapshot", true);
    task.drain();

    assertThat(metric(METRIC)).isZero();
  }

  @Test
  void givenAFirstSnapshot_whenItReadsDocumentsThatHaveRows_thenItIsReportedOnce()
      throws Exception {
    read("b", "last");
    TestTask task = lake.start().open(topic, 0, 1);
    task.drain();
    topic.seq = 9;
    read("a", "first");
    task.drain();
    read("b", "last");
    task.drain();

    assertThat(metric(METRIC)).isOne();
  }

  @Test
  void givenAPartialFeedOfAnotherNode_whenItsFirstSnapshotHasOtherDocuments_thenItIsReported()
      throws Exception {
    topic.feed = "second";
    read("b", "last").addBoolean("defradb.partial", true);

    lake.write(topic);

    assertThat(metric(METRIC)).isOne();
    assertThat(lake.users()).containsExactly("a Ann 1", "b Ann 1");
  }

  private Headers read(String docId, String place) {
    var record = topic.read(docId, "Ann", 1);
    ((Struct) record.value()).getStruct("source").put("snapshot", place);
    return record.headers();
  }
}
