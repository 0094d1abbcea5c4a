package io.defradb.connect.sink;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.connect.sink.AssignedPartition.Verdict;
import io.defradb.connect.sink.settings.SinkSettings.NodeChange;
import io.defradb.connect.sink.write.KnownPosition;
import io.defradb.connect.sink.write.TopicIdentity;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class AssignedPartitionTest {
  private static final KnownPosition NONE = KnownPosition.none(TopicIdentity.UNKNOWN, "f");

  private final AssignedPartition orders = new AssignedPartition(new TopicPartition("orders", 0));

  @Test
  void givenDeliveryFromTheFirstOffset_whenJudged_thenNothingIsMissing() {
    orders.open(NONE, NodeChange.FAIL);
    orders.beginsAt(0);
    assertThat(orders.isRewindDue()).isFalse();
    assertThat(orders.decide(0)).isEqualTo(Verdict.ACCEPT);
  }

  @Test
  void givenATopicThatKeepsNothingBefore_whenTheBeginningWasSought_thenTheRecordIsAccepted() {
    orders.open(NONE, NodeChange.FAIL);
    assertThat(orders.decide(300)).isEqualTo(Verdict.IGNORE);
    rewindFrom(300);
    assertThat(orders.decide(300)).isEqualTo(Verdict.ACCEPT);
    orders.beginsAt(301);
    assertThat(orders.isRewindDue()).as("sought once").isFalse();
  }

  @Test
  void givenRecordsBefore_whenTheBeginningWasSought_thenAnotherNodeHasThem() {
    orders.open(NONE, NodeChange.FAIL);
    rewindFrom(300);
    assertThat(orders.decide(120)).isEqualTo(Verdict.REFUSE);
    assertThat(orders.reached()).isEqualTo(300);
  }

  @Test
  void givenAcceptedRecords_whenJudged_thenEveryOffsetIsAccepted() {
    orders.open(NONE, NodeChange.FAIL);
    rewindFrom(300);
    orders.accepted();
    assertThat(orders.decide(7)).isEqualTo(Verdict.ACCEPT);
  }

  @Test
  void givenARequestedSeek_whenRecordsFromBeforeArrive_thenTheyAreIgnored() {
    orders.open(KnownPosition.stored(TopicIdentity.UNKNOWN, "f", 41, ""), NodeChange.FAIL);
    assertThat(orders.decide(0)).isEqualTo(Verdict.IGNORE);
    orders.arrived();
    assertThat(orders.decide(42)).isEqualTo(Verdict.ACCEPT);
  }

  @Test
  void givenANodeReplacedDuringDelivery_whenItsSuccessorIsContinued_thenDeliveryResumesThere() {
    orders.open(NONE, NodeChange.CONTINUE);
    orders.reopen(41);
    assertThat(orders.open(NONE, NodeChange.CONTINUE).deliveredFrom())
        .isEqualTo(OptionalLong.of(42));
  }

  @Test
  void givenANodeReplacedDuringDelivery_whenTheTopicHasItsRecords_thenItsSuccessorIsRefused() {
    orders.open(NONE, NodeChange.FAIL);
    orders.reopen(41);
    assertThat(orders.open(NONE, NodeChange.FAIL).deliveredFrom()).isEqualTo(OptionalLong.of(0));
    orders.arrived();
    assertThat(orders.decide(0)).isEqualTo(Verdict.REFUSE);
  }

  private void rewindFrom(long offset) {
    orders.beginsAt(offset);
    assertThat(orders.isRewindDue()).isTrue();
    orders.rewound();
    orders.arrived();
  }
}
