package io.defradb.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.Transaction;
import io.defradb.mqtt.Deliveries.Verdict;
import io.defradb.mqtt.wire.Packet;
import io.defradb.multiformats.Bytes;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Equal messages from brokers that restart, crash, or choose packet IDs in different ways. */
class DeliveriesTest {

  private final Transaction transaction = new Site("type T { n: Int }").database().begin(false);
  private final RecentReleases releases = new RecentReleases();
  private final Deliveries deliveries = new Deliveries(transaction.local(), releases);

  @AfterEach
  void close() {
    transaction.close();
  }

  private Verdict deliver(int qos, int id, boolean isResent) {
    Verdict verdict =
        deliveries.take(new Packet.Publish("t", qos, id, isResent, false, Bytes.utf8("ON"), 2));
    deliveries.release(id);
    return verdict;
  }

  private void deliverAll(int qos, int firstId, int lastId) {
    IntStream.rangeClosed(firstId, lastId)
        .forEach(id -> assertThat(deliver(qos, id, false)).isEqualTo(Verdict.NEW));
  }

  @Test
  void givenABreakAfterARelease_whenTheMessageIsResent_thenItIsKnownUntilTheIdsHaveWrapped() {
    deliverAll(2, 1, 100);
    releases.noteBreak();
    assertThat(deliver(2, 100, true)).isEqualTo(Verdict.STORED);

    deliverAll(2, 101, 65_535);
    assertThat(deliver(2, 1, true)).isEqualTo(Verdict.NEW);
  }

  @Test
  void givenAConfirmedRelease_whenAnEqualMessageIsResentWithItsId_thenItIsNotDropped() {
    deliverAll(2, 1, 10);

    assertThat(deliver(2, 1, true)).isEqualTo(Verdict.DOUBTFUL);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void givenACrashedBroker_whenItRepeatsItsSavedQueue_thenTheMessagesAreDoubtful(int qos) {
    deliverAll(qos, 1, 4);
    releases.noteBreak();

    assertThat(IntStream.rangeClosed(2, 5).mapToObj(id -> deliver(qos, id, false)))
        .containsExactly(Verdict.DOUBTFUL, Verdict.DOUBTFUL, Verdict.DOUBTFUL, Verdict.NEW);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void givenRisingIds_whenTheyBeginAgainWithinOrWithAConnection_thenEqualMessagesAreNew(int qos) {
    deliverAll(qos, 1, 3_000);
    deliverAll(qos, 2, 3_000);
    releases.noteBreak();
    deliverAll(qos, 1, 3);
  }

  @Test
  void givenABrokerThatUsesFreeIdsAgain_thenOnlyAResentMessageIsDoubtful() {
    IntStream.range(0, 10).forEach(i -> deliverAll(2, 1, 1));
    releases.noteBreak();

    assertThat(deliver(2, 1, true)).isEqualTo(Verdict.DOUBTFUL);
  }

  @Test
  void givenAnAdoptedSession_thenOnlyTheMessagesThatWereInFlightAreDoubtful() {
    new StoredSession(transaction.local()).adopt();

    assertThat(deliver(2, 7, true)).isEqualTo(Verdict.DOUBTFUL);
    deliverAll(2, 8, 8);
    assertThat(deliver(2, 9, true)).isEqualTo(Verdict.NEW);
  }
}
