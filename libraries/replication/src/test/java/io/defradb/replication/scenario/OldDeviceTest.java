package io.defradb.replication.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.Principal;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.document.DocId;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.replication.testing.RetentionNodes;
import io.defradb.replication.testing.SimulatedNode;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A device that has turned its size limit over is as good as a new device. */
@Tag("slow")
class OldDeviceTest extends RetentionNodes {
  private final String note =
      new Random(1)
          .ints(3_000, 'a', 'z')
          .mapToObj(Character::toString)
          .collect(Collectors.joining());
  private int written;

  @Test
  void givenAnOutageAndARestart_thenItTakesAboutAsManyReadingsAsWhenItWasNew() {
    edge.retention().set(READING, maxSize());
    hub.kill();
    int asNew = write(1_000);
    hub.start();
    run(120);
    assertThat(write(2 * asNew)).isEqualTo(2 * asNew);
    run(10);
    assertThat(room()).isGreaterThan(85);

    hub.kill();
    restart(edge);
    assertThat(write(1_000)).isBetween(asNew * 85 / 100, asNew * 110 / 100);
    assertThat(room()).isZero();
    hub.start();
    run(120);

    assertThat(readings(hub)).hasSize(written);
    assertThat(edge.replication().account().entries()).isEmpty();
  }

  @Test
  void givenAKeeperThatHasLostWhatItPromised_whenItIsUnreachable_thenNothingIsEvicted() {
    edge.retention().set(READING, maxSize());
    write(50);
    run(10);
    await(edge.replication().deleteReplicator(hub.asTarget(true)));
    hub.retention().truncate(READING, Principal.ANONYMOUS, true);
    run(10);
    hub.kill();

    write(1_000);

    assertThat(readings(edge)).hasSize(written);
  }

  @Test
  void givenAKeeperThatGetsTheReadingsLate_whenNothingMoreIsWritten_thenTheirRoomReturns() {
    SimulatedNode second = node("second", true);
    List<String> keepers =
        List.of(hub.id().toString(), MemoryNetwork.address("second") + "/p2p/" + second.id());
    edge.retention()
        .set(READING, new RetentionPolicy(null, "", 1_000_000, 0, null, keepers, 0, "", Set.of()));
    write(100);
    run(20);
    assertThat(room()).isLessThan(75);

    push(hub, second);
    run(120);

    assertThat(readings(second)).hasSize(written);
    assertThat(room()).isGreaterThan(85);
  }

  @Test
  void givenADocumentThatChangesOften_thenItsHistoryLeavesMostOfTheLimitForAnOutage() {
    edge.retention().set(READING, maxSize());
    DocId state = create(edge, "state");
    hub.kill();
    int asNew = update(state, 10_000);
    hub.start();
    run(120);
    assertThat(update(state, 2 * asNew)).isEqualTo(2 * asNew);
    run(120);

    hub.kill();
    assertThat(update(state, 10_000)).isGreaterThan(asNew * 80 / 100);
    hub.start();
    run(120);

    assertThat(readings(hub)).isEqualTo(readings(edge));
    assertThat(edge.replication().account().entries()).isEmpty();
  }

  /** Changes a document until the collection is full, and returns the number of changes. */
  private int update(DocId docId, int max) {
    int count = 0;
    while (count < max && edge.retention().summaries().get(0).fullCause().isEmpty()) {
      edge.replica().update(READING, docId, "{\"note\":\"" + written++ + "\"}");
      run(++count % 10 == 0 ? 1 : 0);
    }
    return count;
  }

  private int room() {
    return edge.retention().summaries().get(0).roomPercent();
  }

  /** Writes readings until the collection is full, and returns their number. */
  private int write(int max) {
    int count = 0;
    while (count < max && edge.retention().summaries().get(0).fullCause().isEmpty()) {
      edge.replica()
          .create(
              READING,
              "{\"name\":\"" + written++ + "\",\"note\":\"" + note + "\"}",
              EncryptionChoice.NONE);
      count++;
      run(1);
    }
    return count;
  }
}
