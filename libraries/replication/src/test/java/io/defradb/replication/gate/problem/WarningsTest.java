package io.defradb.replication.gate.problem;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.account.AccountEntry;
import io.defradb.db.account.Cure;
import io.defradb.db.account.Notice;
import io.defradb.db.account.NoticeStore;
import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalValue;
import io.defradb.db.local.RecordKind;
import io.defradb.db.log.ByteSink;
import io.defradb.ddl.CollectionEditor;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.Warning;
import io.defradb.replication.testing.MemoryNode;
import io.defradb.schedule.Scheduler;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.change.Migration;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class WarningsTest {
  private static final String LENS = "{\"Lenses\":[{\"Path\":\"rename\"}]}";
  private static final String PATCH =
      "[{\"op\":\"add\",\"path\":\"/Team/Fields/-\",\"value\":{\"Name\":\"m\",\"Kind\":\"Int\"}}]";

  private final MemoryHosts hosts = new MemoryHosts(1);
  private final MemoryNode node =
      new MemoryNode(hosts, "a", "type Team {n: Int} type Employee {team: Team}");
  private final Database database = node.replica().database();
  private final Scheduler scheduler =
      new Scheduler(node.host().loop(), node.host().loop(), new Random(1));
  private Instant now = Instant.parse("2026-01-01T00:00:00Z");

  private Warnings start() {
    return new Warnings(database, scheduler, () -> now);
  }

  @Test
  void givenANoteThatNeedsAnOperator_whenTheNodeIsKilledAMomentLater_thenTheNextStartHasIt() {
    start().add(Notice.RIGHTS_PUBLIC, "Team", "bae-1", Cure.NONE);
    hosts.network().schedule().runFor(Duration.ofMillis(1));

    assertThat(start().list())
        .containsExactly(
            new Warning(
                "rights_public", "Team", 1, List.of("bae-1"), Notice.RIGHTS_PUBLIC.detail(), now));
    assertThat(database.<List<AccountEntry>>read(it -> new NoticeStore(it).entries())).isEmpty();
  }

  @Test
  void givenMoreDocumentsThanANoteNames_whenEachIsAddedTwice_thenEachCountsOnce() {
    Warnings warnings = start();
    for (int i = 0; i < 600; i++) {
      warnings.add(Notice.LOST_WRITE, "Team", "bae-" + i % 300, Cure.NONE);
    }

    assertThat(warnings.list()).extracting(Warning::count).containsExactly(300L);
  }

  @Test
  void givenAConflictAndALastingNote_whenADayPasses_thenOnlyTheConflictEndsAndCountsAnew() {
    Warnings warnings = start();
    warnings.add(Notice.DELETED_AT_PEER, "Team", "bae-1", Cure.NONE);
    warnings.add(Notice.KEY_FORGOTTEN, "Team", "bae-1", Cure.NONE);
    assertThat(warnings.list())
        .extracting(Warning::cause)
        .containsExactly("key_forgotten", "deleted_document");

    now = now.plus(Duration.ofHours(25));
    assertThat(warnings.list()).extracting(Warning::cause).containsExactly("key_forgotten");
    warnings.add(Notice.DELETED_AT_PEER, "Team", "bae-2", Cure.NONE);
    assertThat(warnings.list().get(1).samples()).containsExactly("bae-2");

    warnings.acknowledge(Set.of(warnings.list().get(0).id()));
    assertThat(start().list()).extracting(Warning::cause).containsExactly("deleted_document");
  }

  @Test
  void givenTheWarningsOfRelease030_whenStarted_thenTheyAreKept() {
    var record = new ByteSink().varint(1).text("rights_untrusted").text("Team").varint(7);
    record
        .varint(1)
        .text("bae-1")
        .varint(0)
        .text("")
        .varint(2)
        .text("ignored")
        .bool(true)
        .varint(9);
    ConflictRetry.OWN.commit(
        database,
        it ->
            LocalValue.of(RecordKind.WARNINGS, Codec.BYTES)
                .set(it.local(), Bytes.wrap(record.toBytes())));

    var kept =
        new Warning(
            "rights_untrusted", "Team", 3, List.of("bae-1"), "ignored", Instant.ofEpochSecond(7));
    assertThat(start().list()).containsExactly(kept);
    assertThat(start().list()).containsExactly(kept);
  }

  @Test
  void givenAStoreWithAStrayLens_whenTheRemedyIsApplied_thenItsWarningEnds() {

    var editor = new CollectionEditor();
    ConflictRetry.OWN.commit(
        database,
        transaction -> {
          editor.patchSchemas(transaction, PATCH, LENS, true);
          var catalog = transaction.catalog();
          CollectionVersion other = catalog.requireByName("Employee");
          catalog.put(Migration.set(catalog.all(), other.collectionId(), other.versionId(), LENS));
        });
    Warnings warnings = start();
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
