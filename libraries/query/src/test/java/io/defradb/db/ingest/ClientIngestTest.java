package io.defradb.db.ingest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.acp.Principal;
import io.defradb.db.StoreFixture;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The node keeps a bounded number of offline clients. */
class ClientIngestTest {
  private final StoreFixture node = StoreFixture.inMemory();
  private final AtomicLong millis = new AtomicLong();
  private final ClientIngest ingest =
      new ClientIngest(node.database(), () -> Instant.ofEpochMilli(millis.incrementAndGet()));

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void givenAFullBucket_whenAClientRegisters_thenOnlyTheLongestIdleOneIsForgotten() {
    List<String> clients =
        inFirstBucket(Principal.ANONYMOUS, ClientReceipts.BUCKET_CLIENTS_MAX + 1);
    clients.subList(0, ClientReceipts.BUCKET_CLIENTS_MAX).forEach(client -> send(client, 0));
    send(clients.get(0), 1);

    send(clients.get(ClientReceipts.BUCKET_CLIENTS_MAX), 0);

    assertThatThrownBy(() -> send(clients.get(1), 2))
        .isInstanceOfSatisfying(
            DefraException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.FEED_GONE));
    clients.stream()
        .filter(client -> !client.equals(clients.get(1)))
        .forEach(client -> assertThat(send(client, 2)).isEmpty());
  }

  @Test
  void givenACallerThatRegistersManyClients_thenTheIdleClientOfAnotherUserStays() {
    var ann = new Principal("did:oidc:ann");
    String idle = inFirstBucket(ann, 1).get(0);
    send(ann, idle, 0);

    List<String> many = inFirstBucket(Principal.ANONYMOUS, ClientReceipts.BUCKET_CLIENTS_MAX);
    many.forEach(client -> send(client, 0));

    assertThat(send(ann, idle, 1)).isEmpty();
    assertThatThrownBy(() -> send(many.get(0), 1)).hasMessageContaining("does not know");
  }

  private static List<String> inFirstBucket(Principal principal, int count) {
    return Stream.iterate(0, i -> i + 1)
        .map(i -> "client" + i)
        .filter(client -> isInFirstBucket(ClientReceipts.key(principal, client)))
        .limit(count)
        .toList();
  }

  private static boolean isInFirstBucket(byte[] key) {
    return key[0] == 0 && key[1] == 0;
  }

  private List<ClientResult> send(String client, long number) {
    return send(Principal.ANONYMOUS, client, number);
  }

  private List<ClientResult> send(Principal principal, String client, long number) {
    return ingest.apply(
        new ClientBatch(client, number, Bytes.utf8("digest"), List.of()), principal);
  }
}
