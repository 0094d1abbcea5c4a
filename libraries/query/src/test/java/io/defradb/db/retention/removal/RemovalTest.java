package io.defradb.db.retention.removal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.acp.Principal;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.log.LogKeys;
import io.defradb.db.merge.Replica;
import io.defradb.db.retention.marker.Eviction;
import io.defradb.db.write.WriteRandom;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import io.defradb.storage.Snapshot;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A removed commit is gone for every later transaction, wherever its location was held. */
class RemovalTest {
  private static final Eviction NO_MARKER =
      new Eviction(Eviction.State.EVICTED, List.of(), List.of(), 0, 0, false, false);

  private final Replica replica =
      new Replica(
          "type Stock @key(fields: [\"sku\"]) { sku: String @index sold: Int @crdt(type: pncounter) note: String }",
          WriteRandom.of(new Random(1)),
          null);
  private final DocId docId =
      replica.create("Stock", "{\"sku\":\"a\",\"note\":\"n\"}", EncryptionChoice.NONE);

  @ParameterizedTest
  @CsvSource({
    "false,false,false",
    "false,false,true",
    "false,true,true",
    "true,false,false",
    "true,false,true"
  })
  void givenAnyOrderOfFilingAndCrashing_thenTheCommitsAreGoneAndApplyOnceAgain(
      boolean isFiledBefore, boolean isFiledAfter, boolean isKilled) {
    replica.update("Stock", docId, "{\"sold\":7}");
    Cid head = replica.tips().keySet().iterator().next();
    Map<Cid, Bytes> history = replica.below(head); // fills the cache
    var state = replica.state();
    long lastSeq = replica.storeDatabase().lastSeq();
    if (isFiledBefore) {
      replica.storeDatabase().flush();
    }

    evict();
    if (isFiledAfter) {
      replica.storeDatabase().flush();
    }
    if (isKilled) {
      replica.restart();
    }

    try (Transaction transaction = replica.database().begin(true)) {
      assertThat(history.keySet())
          .noneMatch(transaction.merger()::isApplied)
          .allMatch(cid -> replica.raw(cid) == null);
    }
    assertThat(replica.storeDatabase().lastSeq()).isGreaterThan(lastSeq);
    replica.merge("Stock", head, history);
    replica.storeDatabase().flush();
    replica.merge("Stock", head, history);
    assertThat(replica.state()).isEqualTo(state);
  }

  @Test
  void givenOpenTransactions_thenAReaderKeepsItsSnapshotAndAWriterConflicts() {
    Cid head = replica.tips().keySet().iterator().next();
    try (Transaction reader = replica.database().begin(true);
        Transaction writer = replica.database().begin(false)) {
      evict();

      assertThat(reader.commits().block(head)).isPresent();
      assertThat(replica.raw(head)).isNull();
      writer.writer(Principal.NODE).delete(writer.catalog().requireByName("Stock"), docId);
      assertThatThrownBy(writer::commit).hasMessageContaining("conflict");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenAReader_whenItsLocationsLeaveMemoryAndAreRemoved_thenItStillFindsItsBlocks(
      boolean isFiledFirst) {
    Cid head = replica.tips().keySet().iterator().next();
    replica.restart();
    try (Transaction reader = replica.database().begin(true)) {
      if (isFiledFirst) {
        replica.storeDatabase().flush();
      }
      evict();
      replica.storeDatabase().flush();
      assertThat(reader.merger().isApplied(head)).isTrue();
      assertThat(reader.commits().block(head)).isPresent();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenTwoCommitsInOneLogValue_thenNoRecordImageOrIndexEntryRemains(boolean isDeleted) {
    if (isDeleted) {
      replica.delete("Stock", docId);
    }

    evict();

    assertThat(replica.log(0)).noneMatch(entry -> entry.docId() != null);
    try (Snapshot snapshot = replica.store().snapshot()) {
      for (ColumnFamily column :
          List.of(ColumnFamilies.STATE, ColumnFamilies.INDEX, LogKeys.IMAGES)) {
        try (Cursor entries = snapshot.cursor(column, KeyRange.ALL, false)) {
          assertThat(entries.next()).as(column.name()).isFalse();
        }
      }
    }
  }

  private void evict() {
    replica
        .storeDatabase()
        .remove(removal -> {
          removal.evict(removal.transaction().catalog().requireByName("Stock"), docId, NO_MARKER);
          return true;
        });
  }
}
