package io.defradb.db.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.acp.Principal;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.merge.Replica;
import io.defradb.db.txn.TransactionLimits;
import io.defradb.db.write.WriteRandom;
import io.defradb.document.DocId;
import io.defradb.json.JsonWording;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.memory.MemoryStore;
import io.defradb.storage.rocksdb.RocksDbSettings;
import io.defradb.storage.rocksdb.RocksDbStore;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Imports and restores of several parts store everything or nothing. */
@Tag("slow")
class FailedRestoreTest {
  private static final String PART =
      "type Part @branchable { no: Int @index(unique: true) n: Int @crdt(type: pncounter) }";
  private static final int PARTS = 520;

  /** How the file compares to the limits of a transaction. */
  enum Size {
    FITS_IN_MEMORY,
    SPILLS_TO_DISK,
    TOO_LARGE
  }

  @TempDir Path folder;
  private KeyValueStore store = new MemoryStore();

  @AfterEach
  void close() {
    store.close();
  }

  private Replica target(Size size) {
    if (size == Size.SPILLS_TO_DISK) {
      store = RocksDbStore.open(folder, ColumnFamilies.ALL, RocksDbSettings.DEFAULT);
    }
    var target =
        new Replica(store, PART, WriteRandom.of(new Random(2)), null, InstantSource.system());
    target.restart(
        switch (size) {
          case FITS_IN_MEMORY -> new TransactionLimits(64 << 20, 64 << 20, 100_000);
          case SPILLS_TO_DISK -> new TransactionLimits(64 << 20, 64 << 10, 100_000);
          case TOO_LARGE -> new TransactionLimits(2 << 20, 2 << 20, 100_000);
        });
    return target;
  }

  private static BackupSource values(int count, String last) {
    String text =
        IntStream.range(0, count)
            .mapToObj(i -> "{\"no\":" + i + "},")
            .collect(Collectors.joining("", "{\"Part\":[", last + "]}"));
    return () -> new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
  }

  private static void importAll(Replica target, BackupSource file, Runnable afterFirstBatch)
      throws IOException {
    try (var batches =
        new LargeImport(file, target.database(), Principal.ANONYMOUS, JsonWording.PLAIN, false)) {
      batches.step();
      afterFirstBatch.run();
      while (batches.step()) {
        // Each step imports a batch.
      }
    }
  }

  private static Replica source(int parts) {
    var source = new Replica(PART, WriteRandom.of(new Random(1)), null);
    for (int i = 0; i < parts; i++) {
      var encryption = new EncryptionChoice(i % 50 == 0, Set.of());
      DocId docId = source.create("Part", "{\"no\":" + i + "}", encryption);
      if (i % 10 == 0) {
        source.update("Part", docId, "{\"n\":3}");
      }
    }
    return source;
  }

  private static byte[] history(Replica source) throws IOException {
    var file = new ByteArrayOutputStream();
    try (Transaction transaction = source.database().begin(true)) {
      var options = new ExportOptions(ExportOptions.Content.COMMITS, false, false);
      new BackupExport(transaction, Principal.ANONYMOUS, List.of(), options).write(null, file);
    }
    return file.toByteArray();
  }

  private static List<String> restore(Replica target, byte[] file) throws IOException {
    return new HistoryImport(() -> new ByteArrayInputStream(file))
        .read(target.database(), Principal.ANONYMOUS, false)
        .messages();
  }

  @ParameterizedTest
  @EnumSource
  void givenAnInvalidLastDocument_whenImported_thenNothingIsStoredUntilItIsCorrected(Size size)
      throws IOException {
    Replica target = target(size);
    int count = size == Size.TOO_LARGE ? 4 * PARTS : PARTS;

    assertThatThrownBy(() -> importAll(target, values(count, "{\"colour\":1}"), () -> {}))
        .hasMessageContainingAll("changed nothing", "colour");
    assertThat(target.heads()).isEmpty();

    importAll(target, values(count, "{\"no\":-1}"), () -> {});
    assertThat(target.state().get("Part")).hasSize(count + 1);
  }

  @Test
  void givenAUniqueValueInTwoBatches_whenImported_thenNothingIsStored() {
    Replica target = target(Size.SPILLS_TO_DISK);

    assertThatThrownBy(() -> importAll(target, values(PARTS, "{\"no\":0,\"n\":1}"), () -> {}))
        .hasMessageContainingAll("changed nothing", "unique");

    assertThat(target.heads()).isEmpty();
  }

  @Test
  void givenAConflictingWriter_whenImported_thenTheImportStillCompletes() throws IOException {
    Replica target = target(Size.FITS_IN_MEMORY);

    importAll(
        target,
        values(PARTS, "{\"no\":-1}"),
        () -> target.create("Part", "{\"no\":-2}", EncryptionChoice.NONE));

    assertThat(target.state().get("Part")).hasSize(PARTS + 2);
  }

  @ParameterizedTest
  @EnumSource(names = {"FITS_IN_MEMORY", "SPILLS_TO_DISK"})
  void givenAHistoryWhoseEndCannotBeRead_whenRestored_thenNothingIsStoredUntilItCan(Size size)
      throws IOException {
    Replica source = source(250);
    byte[] file = history(source);
    Replica target = target(size);
    var openings = new AtomicInteger();
    InputStream failing = InputStream.nullInputStream();
    failing.close();
    BackupSource failsAfterCheck =
        () ->
            openings.incrementAndGet() == 1
                ? new ByteArrayInputStream(file)
                : new SequenceInputStream(
                    new ByteArrayInputStream(file, 0, file.length - 100), failing);

    assertThatThrownBy(() ->
            new HistoryImport(failsAfterCheck).read(target.database(), Principal.ANONYMOUS, false))
        .isInstanceOf(IOException.class);
    assertThat(target.heads()).isEmpty();

    assertThat(restore(target, file)).isEmpty();
    assertThat(target.heads()).isEqualTo(source.heads());
    assertThat(target.state()).isEqualTo(source.state());
    assertThat(target.log(0)).hasSameSizeAs(source.log(0));
  }

  @Test
  void givenAHistoryThatExceedsATransaction_whenRestored_thenItIsRestoredInParts()
      throws IOException {
    Replica source = source(2 * PARTS);
    Replica target = target(Size.TOO_LARGE);

    restore(target, history(source));

    assertThat(target.heads()).isEqualTo(source.heads());
  }

  @Test
  void givenCollectionsThatAreMissingOrDifferent_whenRestored_thenAllAreNamedAndNothingIsStored()
      throws IOException {
    Replica source = source(1);
    for (String name : List.of("Zone", "Shelf")) {
      source.addSchema("type " + name + " { no: Int }");
      source.create(name, "{\"no\":1}", EncryptionChoice.NONE);
    }
    Replica target = target(Size.FITS_IN_MEMORY);
    target.addSchema("type Shelf { no: Int more: Int }");

    assertThatThrownBy(() -> restore(target, history(source)))
        .hasMessageContainingAll("Zone (ID ", "Shelf exists here, but not", "the fields no");

    assertThat(target.heads()).isEmpty();
  }
}
