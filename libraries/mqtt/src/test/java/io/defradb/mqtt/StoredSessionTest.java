package io.defradb.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.Transaction;
import io.defradb.mqtt.StoredSession.Delivery;
import io.defradb.mqtt.wire.Packet;
import io.defradb.multiformats.Bytes;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Equal messages with QoS 2 from brokers that choose packet IDs in different ways. */
class StoredSessionTest {

  private final Transaction transaction = new Site("type T { n: Int }").database().begin(false);
  private final StoredSession session = new StoredSession(transaction.local());

  @AfterEach
  void close() {
    transaction.close();
  }

  private Delivery deliver(int id, boolean isResent) {
    Delivery delivery =
        session.hold(new Packet.Publish("t", 2, id, isResent, false, Bytes.utf8("ON"), 2));
    session.release(id);
    return delivery;
  }

  @Test
  void givenRisingIds_whenAReleasedMessageIsResent_thenItIsKnownUntilTheIdsHaveWrapped() {
    IntStream.rangeClosed(1, 100).forEach(id -> deliver(id, false));
    assertThat(deliver(50, true)).isEqualTo(Delivery.STORED);

    IntStream.rangeClosed(101, 65_535).forEach(id -> deliver(id, false));
    assertThat(deliver(1, true)).isEqualTo(Delivery.NEW);
  }

  @Test
  void givenABrokerThatUsesFreeIdsAgain_whenAnEqualMessageIsResent_thenItIsNotDropped() {
    IntStream.rangeClosed(1, 100).forEach(id -> deliver(id, false));
    assertThat(deliver(1, false)).isEqualTo(Delivery.NEW);

    assertThat(deliver(1, true)).isEqualTo(Delivery.DOUBTFUL);
  }
}
