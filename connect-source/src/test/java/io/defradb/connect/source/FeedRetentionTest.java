package io.defradb.connect.source;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.defradb.client.ClientSettings;
import io.defradb.client.NodeClient;
import io.defradb.connect.source.offset.SnapshotParts;
import io.defradb.connect.source.offset.SourceOffset;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** The retention that the source requests from the node while it reads. */
class FeedRetentionTest {
  private final List<SourceOffset> stored = new ArrayList<>();

  @Test
  void givenOffsetsThatMoveOn_whenTheHoldIsDueAgain_thenItFollowsTheLeastOfThem() throws Exception {
    var nanoTime = new AtomicLong();
    try (FakeNode node = new FakeNode()) {
      var hold =
          new FeedRetention(
              "reader", new NodeClient(ClientSettings.anonymous(node.url())), nanoTime::get);

      store(9, 7);
      renewWhenDue(hold);
      store(12, 15);
      renewWhenDue(hold);
      assertThat(node.holds).hasSize(1);
      nanoTime.addAndGet(Duration.ofMinutes(1).toNanos());
      renewWhenDue(hold);
      assertThat(node.holds).hasSize(2);
      assertThat(node.holds.get(0)).contains("\"seq\":7,");
      assertThat(node.holds.get(1)).contains("\"seq\":12,");
    }
  }

  private void renewWhenDue(FeedRetention hold) throws InterruptedException {
    if (hold.isDue()) {
      hold.renew("f", stored, 99, JsonNodeFactory.instance.objectNode());
    }
  }

  private void store(long seqOfA, long seqOfB) {
    stored.clear();
    stored.addAll(List.of(at(seqOfA), at(seqOfB)));
  }

  private static SourceOffset at(long seq) {
    return new SourceOffset.Streaming("f", seq, 0, SnapshotParts.NONE);
  }
}
