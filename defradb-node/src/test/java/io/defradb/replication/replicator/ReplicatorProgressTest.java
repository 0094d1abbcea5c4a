package io.defradb.replication.replicator;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.replication.testing.MemoryNode;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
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
          PEER, new ReplicatorStore(node.replica().database()), InstantSource.system());
  private final Logger log = (Logger) LoggerFactory.getLogger("net");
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
    progress.setLastFailure(NO_COLLECTION);
    progress.setLastFailure(new IOException("stream reset"));
    progress.setLastFailure(NO_COLLECTION);

    assertThat(warnings()).isEqualTo(1);
    assertThat(progress.lastFailure()).startsWith("collection not found. The peer needs the type");
  }

  @Test
  void givenAPeerThatCaughtUp_whenItLacksACollectionAgain_thenThatIsLoggedAgain() {
    progress.setLastFailure(NO_COLLECTION);
    progress.acknowledged(List.of(), Set.of(), true);
    progress.setLastFailure(NO_COLLECTION);

    assertThat(warnings()).isEqualTo(2);
  }

  private long warnings() {
    synchronized (lines) { // the appender's lock
      return lines.list.stream()
          .filter(line -> String.valueOf(line.getKeyValuePairs()).contains(PEER.toString()))
          .count();
    }
  }
}
