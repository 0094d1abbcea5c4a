package io.defradb.replication.job.replicator;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.replication.Problem;
import io.defradb.replication.testing.MemoryNode;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class ReplicatorProgressTest {
  private static final PeerId PEER = PeerId.of(MemoryHosts.key("without types").publicKey());
  private static final Throwable NO_COLLECTION = new IOException("collection not found");

  private final MemoryNode node =
      new MemoryNode(new MemoryHosts(7), "a", "type User { name: String }");
  private final ReplicatorProgress progress =
      new ReplicatorProgress(
          PEER,
          new ReplicatorStore(node.replica().database()),
          InstantSource.system(),
          new ReplicatorProblems(
              new ProblemStore(node.replica().database(), PEER), System::nanoTime),
          new DiscardedPushes(node.replica().database(), PEER, seq -> false),
          () -> {},
          () -> {});
  private final DocId docId = node.replica().create("User", "{}", EncryptionChoice.NONE);
  private final Logger log = (Logger) LoggerFactory.getLogger("io.defradb.net");
  private final Level formerLevel = log.getLevel();
  private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

  @BeforeEach
  void captureLog() {
    lines.start();
    log.addAppender(lines);
    log.setLevel(Level.WARN);
  }

  @AfterEach
  void restoreLog() {
    log.detachAppender(lines);
    log.setLevel(formerLevel);
  }

  @Test
  void givenAMissingCollection_whenOtherFailuresComeBetween_thenItIsLoggedOnce() {
    push(NO_COLLECTION);
    push(new IOException("stream reset"));
    push(NO_COLLECTION);

    assertThat(warnings()).isEqualTo(1);
    assertThat(progress.problems())
        .singleElement()
        .extracting(Problem::text)
        .asString()
        .startsWith("collection not found. The receiving node needs the type")
        .contains("Collection: User");
  }

  @Test
  void givenAPeerThatCaughtUp_whenItLacksACollectionAgain_thenThatIsLoggedAgain() {
    push(NO_COLLECTION);
    push(null);
    push(NO_COLLECTION);

    assertThat(warnings()).isEqualTo(2);
  }

  private void push(@Nullable Throwable failure) {
    var target =
        new ScriptedTarget(log ->
            failure == null
                ? ScriptedTarget.acknowledged()
                : CompletableFuture.failedFuture(failure));
    List<PushItem> items =
        new BatchReader(node.replica().database(), node.host().id(), PEER, target)
            .pending(List.of(docId.text()), Map.of());
    progress.reported(
        items,
        new BatchDelivery(target, PEER, items, Duration.ofSeconds(1), () -> false).start().join());
  }

  private long warnings() {
    synchronized (lines) { // the appender's lock
      return lines.list.stream()
          .filter(line -> String.valueOf(line.getKeyValuePairs()).contains(PEER.toString()))
          .filter(line -> String.valueOf(line.getKeyValuePairs()).contains("missing_collection"))
          .count();
    }
  }
}
