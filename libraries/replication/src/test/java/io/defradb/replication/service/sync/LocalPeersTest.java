package io.defradb.replication.service.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.defradb.embedded.EmbeddedDatabase;
import io.defradb.embedded.sync.Sync;
import io.defradb.embedded.sync.SyncStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Syncs embedded databases with each other, without a node. */
class LocalPeersTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String LOOPBACK = "/ip4/127.0.0.1/tcp/0";

  private final EmbeddedDatabase listening = open();
  private final EmbeddedDatabase dialling = open();

  private static EmbeddedDatabase open() {
    EmbeddedDatabase database = EmbeddedDatabase.builder().open();
    database.addSchema("type Note @branchable { text: String }");
    return database;
  }

  private static String create(EmbeddedDatabase database, String text) {
    return database.collection("Note").create(Map.of("text", text));
  }

  @AfterEach
  void close() {
    listening.close();
    dialling.close();
  }

  @Test
  void givenADatabaseThatListens_whenAnotherDialsIt_thenBothHaveTheSameCommits() throws Exception {
    create(listening, "a");
    create(dialling, "b");
    Sync first = listening.sync().listen(LOOPBACK).pushAndPull("Note").start();
    assertThatThrownBy(() -> first.awaitSynced(Duration.ZERO))
        .hasMessageContaining("no peer is connected");
    Sync second = dialling.sync().with(first.addresses().get(0)).pushAndPull("Note").start();
    second.awaitSynced(PATIENCE);
    first.awaitSynced(PATIENCE);

    assertThat(first.digest("Note")).isEqualTo(second.digest("Note"));
    assertThat(first.status().peers()).containsExactly(second.peerId());
    second.close();
    await()
        .atMost(PATIENCE)
        .untilAsserted(() ->
            assertThat(first.status())
                .isEqualTo(
                    new SyncStatus(SyncStatus.State.OFFLINE, 0, List.of(), List.of(), List.of())));
  }

  @Test
  void
      givenAPeerThatOnlyPushesSomeDocuments_whenAnotherWantsEverything_thenItGetsTheseAndAProblem() {
    String shared = create(listening, "shared");
    String draft = create(listening, "draft");
    String unwanted = create(dialling, "unwanted");
    Sync first =
        listening
            .sync()
            .listen(LOOPBACK)
            .pushWhere("Note", "{\"text\": {\"_ne\": \"draft\"}}")
            .start();
    Sync second = dialling.sync().with(first.addresses().get(0)).pushAndPull("Note").start();
    await()
        .atMost(PATIENCE)
        .until(() -> second.status().problems().toString().contains("does not pull"));

    assertThat(dialling.collection("Note").get(shared)).isPresent();
    assertThat(dialling.collection("Note").get(draft)).isEmpty();
    assertThat(listening.collection("Note").get(unwanted)).isEmpty();
  }

  @Test
  void givenAListenerThatClosesTheDatabase_whenAnotherThreadWaits_thenTheWaitEnds() {
    Sync sync = listening.sync().listen(LOOPBACK).pull("Note").start();
    sync.onStatus(status -> listening.close());
    assertThatThrownBy(() -> sync.awaitSynced(Duration.ofSeconds(Long.MAX_VALUE)))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("the sync is closed");
  }
}
