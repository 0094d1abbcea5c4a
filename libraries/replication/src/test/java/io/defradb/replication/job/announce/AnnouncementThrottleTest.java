package io.defradb.replication.job.announce;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.merge.Replica;
import io.defradb.db.write.WriteRandom;
import io.defradb.document.DocId;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.multiformats.Cid;
import io.defradb.replication.protocol.push.PushLog;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class AnnouncementThrottleTest {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  private final Replica replica =
      new Replica("type User { name: String }", WriteRandom.of(new Random(5)), null);
  private final AnnouncementThrottle throttle = new AnnouncementThrottle();

  private DocId user(int updates) {
    DocId docId = replica.create("User", "{\"name\":\"u\"}", EncryptionChoice.NONE);
    for (int i = 0; i < updates; i++) {
      update(docId, i);
    }
    return docId;
  }

  private PushLog update(DocId docId, int number) {
    replica.update("User", docId, "{\"name\":\"" + number + "\"}");
    try (Transaction transaction = replica.database().begin(true)) {
      Cid head = transaction.commits().heads(docId).orElseThrow().composite().get(0);
      return new PushLog(
          docId, head, "users", new MemoryHosts(1).host("a").id(), transaction.commits().raw(head));
    }
  }

  @Test
  void givenAYoungDocument_whenUpdatedOften_thenEveryCommitIsSent() {
    DocId docId = user(0);
    for (int i = 0; i < 10; i++) {
      assertThat(throttle.mayAnnounce(update(docId, i), 0)).isTrue();
    }
    assertThat(throttle.delay(0)).isNull();
  }

  @Test
  void givenALongHistory_whenUpdatedOften_thenTheNewestIsSentWhenThePeersHadTime() {
    DocId docId = user(60);
    assertThat(throttle.mayAnnounce(update(docId, 1), 0)).isTrue();
    assertThat(throttle.mayAnnounce(update(docId, 2), 0)).isFalse();
    PushLog newest = update(docId, 3);
    assertThat(throttle.mayAnnounce(newest, 1)).isFalse();
    Duration delay = throttle.delay(1);
    assertThat(delay).isBetween(Duration.ofMillis(50), Duration.ofMillis(200));
    assertThat(throttle.takeDue(1)).isEmpty();
    assertThat(throttle.takeDue(1 + delay.toNanos())).isEqualTo(List.of(newest));
    assertThat(throttle.delay(1 + delay.toNanos())).isNull();
  }

  @Test
  void givenALongHistory_whenUpdatedNowAndThen_thenEveryCommitIsSentAtOnce() {
    DocId docId = user(60);
    for (int i = 0; i < 3; i++) {
      assertThat(throttle.mayAnnounce(update(docId, i), i * SECOND)).isTrue();
    }
  }

  @Test
  void givenSomethingHeldBack_whenSent_thenWhatFollowsRestsAgain() {
    DocId docId = user(60);
    throttle.mayAnnounce(update(docId, 1), 0);
    throttle.mayAnnounce(update(docId, 2), 0);
    assertThat(throttle.takeDue(SECOND)).hasSize(1);
    assertThat(throttle.mayAnnounce(update(docId, 3), SECOND)).isFalse();
  }
}
