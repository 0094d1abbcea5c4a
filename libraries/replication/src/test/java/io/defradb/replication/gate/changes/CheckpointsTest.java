package io.defradb.replication.gate.changes;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.multiformats.Bytes;
import io.defradb.replication.gate.changes.Checkpoints.Checkpoint;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CheckpointsTest {
  @Test
  void givenManyCheckpoints_thenADeviceRepeatsAtMostAsManyEntriesAsItHasMissed() {
    int step = 1000;
    long newest = 100_000L * step;
    List<Checkpoint> all = new ArrayList<>();
    for (long seq = step; seq <= newest; seq += step) {
      Bytes own = Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(seq).array());
      all.add(new Checkpoint(own, Bytes.EMPTY, Bytes.EMPTY));
      all = new ArrayList<>(Checkpoints.thinned(all));
    }

    assertThat(all).hasSize(Checkpoints.MAX);
    assertThat(all.get(all.size() - 1).seq()).isEqualTo(newest);
    for (int i = 1; i < all.size(); i++) {
      assertThat(all.get(i).seq() - all.get(i - 1).seq())
          .isLessThanOrEqualTo(Math.max(step, newest - all.get(i).seq()));
    }
  }
}
