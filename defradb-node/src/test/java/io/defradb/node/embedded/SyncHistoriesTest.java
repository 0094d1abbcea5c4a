package io.defradb.node.embedded;

import static io.defradb.node.testing.SyncHub.NOTE;
import static io.defradb.node.testing.SyncHub.PATIENCE;
import static io.defradb.node.testing.SyncHub.texts;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.embedded.DocumentCollection;
import io.defradb.embedded.EmbeddedDatabase;
import io.defradb.embedded.sync.Sync;
import io.defradb.node.testing.SyncHub;
import io.defradb.testing.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * Makes random changes on three embedded databases while their syncs and the hub stop and start.
 * {@code -Dsync.seeds} sets the number of seeds.
 */
@Tag("slow")
class SyncHistoriesTest {
  private static final int DEVICES = 3;

  @TempDir Path root;
  private final EmbeddedDatabase[] devices = new EmbeddedDatabase[DEVICES];
  private final Sync[] syncs = new Sync[DEVICES];

  @AfterEach
  void close() {
    Arrays.stream(devices).filter(Objects::nonNull).forEach(EmbeddedDatabase::close);
  }

  private void restart(int device, SyncHub hub) {
    boolean isNew = devices[device] == null;
    if (!isNew) {
      devices[device].close();
    }
    devices[device] = EmbeddedDatabase.open(root.resolve("device" + device));
    if (isNew) {
      devices[device].addSchema(NOTE);
    }
    syncs[device] = devices[device].sync().with(hub.address()).pushAndPull("Note").start();
  }

  @ParameterizedTest
  @Seeds(name = "sync", first = 0, count = 1)
  void givenRandomChangesAndRestarts_whenSynced_thenEveryIncrementCountsOnceEverywhere(int seed)
      throws Exception {
    var random = new Random(seed);
    try (var hub = new SyncHub(root.resolve("hub"))) {
      hub.start(NOTE);
      IntStream.range(0, DEVICES).forEach(device -> restart(device, hub));
      List<String> docIds = new ArrayList<>(List.of(hub.create("{text: 'first'}")));
      long likes = 0;
      for (int step = 0; step < 200; step++) {
        int device = random.nextInt(DEVICES);
        DocumentCollection notes = devices[device].collection("Note");
        String docId = docIds.get(random.nextInt(docIds.size()));
        int action = random.nextInt(100);
        if (action < 1) {
          hub.close();
          hub.start();
        } else if (action < 4) {
          restart(device, hub);
        } else if (action < 14) {
          syncAndCheck(device, hub);
        } else if (action < 30) {
          docIds.add(notes.create(Map.of("text", "note " + step)));
        } else if (notes.get(docId).isPresent()) {
          notes.update(docId, Map.of("site", "site " + step, "likes", step));
          likes += step;
        }
      }
      for (int i = 0; i < 2 * DEVICES; i++) {
        syncAndCheck(i % DEVICES, hub);
      }
      assertThat(hub.texts()).hasSameSizeAs(docIds);
      for (int device = 0; device < DEVICES; device++) {
        assertThat(syncs[device].digest("Note")).isEqualTo(hub.digest());
        assertThat(devices[device].execute("{ _sum(Note: {field: likes}) }").data())
            .containsEntry("_sum", likes);
      }
    }
  }

  private void syncAndCheck(int device, SyncHub hub) throws Exception {
    List<String> earlier = new ArrayList<>(hub.texts());
    earlier.addAll(texts(devices[device]));
    syncs[device].awaitSynced(PATIENCE);
    assertThat(texts(devices[device])).containsAll(earlier);
    assertThat(hub.texts()).containsAll(earlier);
  }
}
