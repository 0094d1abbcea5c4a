package io.defradb.replication.gate.problem;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.ddl.CollectionEditor;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.replication.Warning;
import io.defradb.replication.testing.MemoryNode;
import io.defradb.schedule.Scheduler;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.change.Migration;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Random;
import org.junit.jupiter.api.Test;

class WarningsTest {
  private static final String LENS = "{\"Lenses\":[{\"Path\":\"rename\"}]}";
  private static final String PATCH =
      "[{\"op\":\"add\",\"path\":\"/Team/Fields/-\",\"value\":{\"Name\":\"m\",\"Kind\":\"Int\"}}]";

  @Test
  void givenAStoreWithAStrayLens_whenTheRemedyIsApplied_thenItsWarningEnds() {
    var hosts = new MemoryHosts(1);
    var node = new MemoryNode(hosts, "a", "type Team {n: Int} type Employee {team: Team}");
    Database database = node.replica().database();
    var editor = new CollectionEditor();
    ConflictRetry.OWN.commit(
        database,
        transaction -> {
          editor.patchSchemas(transaction, PATCH, LENS, true);
          var catalog = transaction.catalog();
          CollectionVersion other = catalog.requireByName("Employee");
          catalog.put(Migration.set(catalog.all(), other.collectionId(), other.versionId(), LENS));
        });
    var scheduler = new Scheduler(node.host().loop(), node.host().loop(), new Random(1));
    var warnings = new Warnings(database, scheduler, InstantSource.system());
    hosts.network().schedule().runFor(Duration.ofMinutes(1));
    assertThat(warnings.list()).hasSize(1);
    Warning warning = warnings.list().get(0);
    assertThat(warning.text()).startsWith("1 version of Employee (stray_lens)");

    String remedy = warning.detail().split("'", -1)[1];
    ConflictRetry.OWN.commit(database, transaction -> editor.patchCollections(transaction, remedy));
    hosts.network().schedule().runFor(Duration.ofSeconds(11));

    assertThat(warnings.list()).isEmpty();
  }
}
