package io.defradb.libp2p.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.testing.Echo;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.libp2p.testing.Received;
import io.defradb.multiformats.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ConnectionGateTest {
  private static final String ECHO = "/test/echo/1.0.0";
  private static final String OPEN = "/test/open/1.0.0";

  private final MemoryHosts hosts = new MemoryHosts(1);
  private final NetworkHost guarded = hosts.host("guarded");
  private final NetworkHost other = hosts.host("other");
  private final CompletableFuture<Void> verdict = new CompletableFuture<>();
  private final List<Connection> announced = new ArrayList<>();

  @BeforeEach
  void guard() {
    guarded.handle(List.of(ECHO, OPEN), Echo::serve);
    guarded.listen(
        new ConnectionListener() {
          @Override
          public void connected(Connection connection) {
            announced.add(connection);
          }
        });
    guarded.guard(
        new ConnectionGate() {
          @Override
          public CompletionStage<?> check(Connection connection) {
            return verdict;
          }

          @Override
          public boolean isOpen(String protocol) {
            return protocol.equals(OPEN);
          }

          @Override
          public boolean isNeeded(PeerId peer) {
            return false;
          }

          @Override
          public int connectionsMax() {
            return 0;
          }
        });
  }

  private Received send(String protocol) {
    Connection connection = hosts.await(other.connect(MemoryHosts.addresses(guarded)));
    Stream stream = hosts.await(connection.open(List.of(protocol)));
    var received = new Received();
    stream.read(received);
    stream.write(Bytes.utf8("hello"));
    stream.closeWrite();
    run(1);
    return received;
  }

  private void run(int seconds) {
    hosts.network().schedule().runFor(Duration.ofSeconds(seconds));
  }

  @Test
  void givenAPendingCheck_whenThePeerOpensStreams_thenOnlyOpenProtocolsAreServedUntilItPasses() {
    Received held = send(ECHO);
    assertThat(send(OPEN).bytes().toUtf8()).isEqualTo("hello");
    assertThat(held.count()).isZero();
    assertThat(guarded.connections()).isEmpty();
    assertThat(announced).isEmpty();

    verdict.complete(null);
    run(1);
    assertThat(held.bytes().toUtf8()).isEqualTo("hello");
    assertThat(announced).hasSize(1).containsAll(guarded.connections());
  }

  @Test
  void givenACheckThatNeverEnds_whenTheHandshakeLimitPasses_thenTheConnectionIsClosed() {
    Received held = send(ECHO);
    run(20);
    assertThat(other.connections()).isEmpty();
    assertThat(held.count()).isZero();
    assertThat(announced).isEmpty();
  }

  @Test
  void givenARejectingGate_whenItsHostDials_thenTheDialFailsWithTheReason() {
    verdict.completeExceptionally(new DefraException(ErrorCode.FORBIDDEN, "not a member"));
    assertThatThrownBy(() -> hosts.await(guarded.connect(MemoryHosts.addresses(other))))
        .hasMessageContaining("not a member");
    run(1);
    assertThat(other.connections()).isEmpty();
    assertThat(announced).isEmpty();
  }
}
