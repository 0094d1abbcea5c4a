package io.defradb.db.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.storage.KeyValueStore;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.Snapshot;
import io.defradb.storage.WriteBatch;
import io.defradb.storage.memory.MemoryStore;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Conditions under which sequence numbers stay valid, and under which a new feed starts. */
class FeedStateTest {
  private final KeyValueStore store = new MemoryStore();

  /** Represents a store whose opening has found writes missing. */
  private final KeyValueStore shortened =
      new KeyValueStore() {
        @Override
        public boolean hasLostWrites() {
          return true;
        }

        @Override
        public Snapshot snapshot() {
          return store.snapshot();
        }

        @Override
        public void write(WriteBatch batch, Durability durability) {
          store.write(batch, durability);
        }

        @Override
        public long sizeBytes() {
          return store.sizeBytes();
        }

        @Override
        public void close() {}
      };

  private final Random random = new Random(1);

  private FeedState open(String bootId) {
    return FeedState.open(store, bootId, random);
  }

  /** Leaves the record of a killed release that showed unsynced entries, and returns its feed. */
  private String killEarlierRelease(String bootId) {
    String feedId = open(bootId).feedId();
    ByteBuffer record = ByteBuffer.allocate(7 + feedId.length() + bootId.length()).put((byte) 1);
    for (String text : List.of(feedId, bootId)) {
      record.putShort((short) text.length()).put(text.getBytes(StandardCharsets.US_ASCII));
    }
    store.write(
        new WriteBatch().put(FeedState.COLUMN, new byte[] {1}, record.array()), Durability.OS);
    return feedId;
  }

  @Test
  void aCleanStopKeepsTheFeedWhateverHappensToTheMachine() {
    FeedState first = open("boot1");
    first.close();
    assertThat(open("boot2").feedId()).isEqualTo(first.feedId());
  }

  @Test
  void givenAnEarlierRelease_whenKilledOnARunningMachine_thenTheFeedStays() {
    String feedId = killEarlierRelease("boot1");

    assertThat(open("boot1").feedId()).isEqualTo(feedId);
  }

  @Test
  void givenAnEarlierRelease_whenRebootedWithoutACleanStop_thenANewFeedBegins() {
    String feedId = killEarlierRelease("boot1");

    FeedState second = open("boot2");
    assertThat(second.feedId()).isNotEqualTo(feedId);
    second.close();
    assertThat(open("boot3").feedId()).isEqualTo(second.feedId());
  }

  @Test
  void givenACleanStop_whenAnEarlierReleaseRunsUntilAReboot_thenANewFeedBegins() {
    open("boot1").close();
    String feedId = killEarlierRelease("boot2");

    assertThat(open("boot3").feedId()).isNotEqualTo(feedId);
  }

  @Test
  void givenAPowerFailureThatTookUnsyncedWrites_whenOpened_thenTheFeedStays() {
    FeedState first = open("boot1");

    assertThat(FeedState.open(shortened, "boot2", random).feedId()).isEqualTo(first.feedId());
  }

  @Test
  void givenAnEarlierReleaseThatLostWrites_whenTheBootIsTheSame_thenANewFeedBegins() {
    String feedId = killEarlierRelease("boot1");

    assertThat(FeedState.open(shortened, "boot1", random).feedId()).isNotEqualTo(feedId);
  }

  @Test
  void givenAnEarlierRelease_whenTheBootIsNotKnown_thenEveryUncleanStopCounts() {
    String feedId = killEarlierRelease("");

    assertThat(open("").feedId()).isNotEqualTo(feedId);
  }

  @Test
  void aRenewedFeedIsKeptAndAnotherStoreHasAnother() {
    FeedState state = open("boot1");
    String before = state.feedId();
    state.renew();
    assertThat(state.feedId()).isNotEqualTo(before);
    state.close();
    assertThat(open("boot1").feedId()).isEqualTo(state.feedId());
    assertThat(FeedState.open(new MemoryStore(), "boot1", random).feedId())
        .isNotEqualTo(state.feedId());
  }
}
