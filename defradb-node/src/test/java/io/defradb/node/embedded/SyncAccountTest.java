package io.defradb.node.embedded;

import static io.defradb.node.testing.SyncHub.PATIENCE;
import static io.defradb.objects.Filters.eq;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.embedded.EmbeddedDatabase;
import io.defradb.embedded.sync.Sync;
import io.defradb.embedded.sync.SyncProblem;
import io.defradb.embedded.sync.SyncStatus;
import io.defradb.embedded.sync.UndeliveredWrites;
import io.defradb.node.testing.SyncHub;
import io.defradb.objects.Id;
import io.defradb.objects.Query;
import io.defradb.objects.TypedCollection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A sync delivers the writes of its database, or says that it does not. */
@Tag("slow")
class SyncAccountTest {
  record Job(@Id String id, String owner, String report) {}

  private static final Job OTHER = new Job("2", "north", null);

  private final EmbeddedDatabase device = EmbeddedDatabase.builder().open();
  private final TypedCollection<Job> local = device.collection(Job.class);
  private final Query<Job> mine = local.where(eq(Job::owner, "north"));
  private SyncHub hub;
  private TypedCollection<Job> remote;

  @BeforeEach
  void start(@TempDir Path root) throws Exception {
    hub = new SyncHub(root);
    hub.start("type Unused { text: String }");
    remote = hub.client().collection(Job.class);
  }

  @AfterEach
  void close() {
    device.close();
    hub.close();
  }

  private Sync start(Query<?> query) {
    return device.sync().with(hub.address()).pushAndPull(query).start();
  }

  private SyncStatus sync(Query<?> query) throws InterruptedException {
    try (Sync sync = start(query)) {
      sync.awaitSynced(PATIENCE);
      return sync.status();
    }
  }

  @Test
  void givenAnIdThatTheHubHasDeleted_whenANewDeviceSavesIt_thenTheObjectSurvives()
      throws Exception {
    remote.save(new Job("1", "north", "old"));
    remote.delete("1");
    Job saved = local.save(new Job("1", "north", "new"));

    SyncStatus status = sync(local);

    assertThat(local.list()).containsExactly(saved);
    assertThat(remote.list()).containsExactly(saved);
    assertThat(status.problems()).isEmpty();
  }

  @Test
  void givenAnOfflineEdit_whenTheHubHasDeletedTheObject_thenItStaysDeletedWithAWarning()
      throws Exception {
    local.save(new Job("1", "north", null));
    sync(local);
    remote.delete("1");
    local.save(new Job("1", "north", "late"));

    SyncStatus status = sync(local);

    assertThat(local.list()).isEmpty();
    assertThat(remote.list()).isEmpty();
    assertThat(status.warnings()).extracting(SyncProblem::cause).contains("deleted_document");
  }

  private void editAJobThatWasMovedOut() throws InterruptedException {
    remote.save(new Job("1", "north", null));
    sync(mine);
    remote.save(new Job("1", "south", null));
    sync(mine);
    // Until the push has passed the pulled move, an edit goes with the last push of the job.
    local.save(OTHER);
    sync(mine);
    local.update("1", job -> new Job("1", job.owner(), "valve replaced"));
  }

  @Test
  void givenAnEditOfAJobThatWasMovedOut_thenTheSyncFailsUntilItIsAcknowledged() throws Exception {
    editAJobThatWasMovedOut();

    try (Sync sync = start(mine)) {
      assertThatThrownBy(() -> sync.awaitSynced(PATIENCE)).hasMessageContaining("left_filter");
      assertThat(sync.status().state()).isEqualTo(SyncStatus.State.FAILING);
      assertThat(sync.acknowledge(sync.undelivered())).singleElement().matches(it -> !it.isLost());
      sync.awaitSynced(PATIENCE);
    }

    remote.update("1", job -> new Job("1", "north", job.report()));
    sync(mine);
    assertThat(remote.list())
        .isEqualTo(local.list())
        .containsExactlyInAnyOrder(new Job("1", "north", "valve replaced"), OTHER);
  }

  @Test
  void givenAWithheldEdit_whenAStartOfTheSyncFails_thenATruncationStillNeedsForce()
      throws Exception {
    editAJobThatWasMovedOut();
    try (Sync sync = start(mine)) {
      assertThatThrownBy(() -> sync.awaitSynced(PATIENCE)).hasMessageContaining("left_filter");
    }

    try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String address = "/ip4/127.0.0.1/tcp/" + taken.getLocalPort();
      assertThatThrownBy(
              () -> device.sync().with(hub.address()).listen(address).pushAndPull(mine).start())
          .hasMessageContaining("in use");
    }

    assertThatThrownBy(() -> device.retention().truncate("Job", false))
        .hasMessageContaining("force");
  }

  @Test
  void givenEditsThatGoWithTheLastPushOfAJob_thenNothingIsWithheld() throws Exception {
    local.save(new Job("1", "north", null));
    sync(mine);
    local.save(new Job("1", "south", null));
    Job last = local.save(new Job("1", "south", "handed over"));

    SyncStatus status = sync(mine);

    assertThat(remote.list()).containsExactly(last);
    assertThat(status.warnings()).isEmpty();
  }

  @Test
  void givenAJobThatTheFilterNeverSelected_thenTheStatusWarnsUntilItIsSent() throws Exception {
    local.save(new Job("1", "North", null));

    assertThat(sync(mine).warnings())
        .extracting(SyncProblem::cause)
        .containsExactly("outside_filter");
    assertThat(sync(local).warnings()).isEmpty();
    assertThat(sync(mine).warnings()).isEmpty();
  }

  @Test
  void givenAnUnsentJob_whenTruncatedWhileNoSyncRuns_thenTheNextSyncReportsItAsLost()
      throws Exception {
    local.save(new Job("1", "north", null));
    sync(local);
    local.save(new Job("2", "north", null));

    device.retention().truncate("Job", true);

    try (Sync sync = start(local)) {
      assertThat(sync.undelivered())
          .filteredOn(UndeliveredWrites::isLost)
          .extracting(UndeliveredWrites::count)
          .containsExactly(1L);
    }
  }
}
