package io.defradb.benchmarks.node;

import io.defradb.acp.AccessControl;
import io.defradb.acp.Principal;
import io.defradb.db.CommitReader;
import io.defradb.db.ConflictRetry;
import io.defradb.db.DocumentWriter;
import io.defradb.db.Transaction;
import io.defradb.db.index.DocumentIndexes;
import io.defradb.db.index.IndexKeys;
import io.defradb.db.parallel.IdleCoreExecutor;
import io.defradb.db.txn.DatabaseOptions;
import io.defradb.db.txn.StoreDatabase;
import io.defradb.db.write.BlockFactory;
import io.defradb.db.write.StoreWriter.WriteSettings;
import io.defradb.db.write.WriteRandom;
import io.defradb.ddl.CollectionEditor;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.event.EventBus;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.protocol.push.PushLog;
import io.defradb.schema.CollectionVersion;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.memory.MemoryStore;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;

/** Makes the commits that a {@link ReplayDevice} would write, each with one signature. */
final class SignedReadings {
  private final String sdl;
  private long number = System.currentTimeMillis() * 1000;

  SignedReadings(String sdl) {
    this.sdl = sdl;
  }

  private StoreDatabase open() {
    var settings =
        new WriteSettings(
            new BlockFactory(null, IdleCoreExecutor.NONE),
            new DocumentIndexes(new IndexKeys(null)),
            WriteRandom.of(new Random()),
            AccessControl.OPEN,
            InstantSource.system());
    StoreDatabase database =
        StoreDatabase.open(
            new MemoryStore(), DatabaseOptions.of(Durability.OS, settings), new EventBus());
    ConflictRetry.OWN.commit(database, transaction -> new CollectionEditor().add(transaction, sdl));
    database.signWholeCommits(true);
    return database;
  }

  String collectionId(String type) {
    try (StoreDatabase database = open()) {
      return database.read(it -> it.catalog().requireByName(type).collectionId());
    }
  }

  /** Gives each device some further readings. */
  void add(List<ReplayDevice> devices, String type, int count) {
    try (StoreDatabase database = open()) {
      for (ReplayDevice device : devices) {
        database.signWith(device.identity.privateKey());
        try (Transaction discarded = database.begin(false)) {
          for (int i = 0; i < count; i++) {
            device.readings.add(create(discarded, type, device));
          }
        }
      }
    }
  }

  private PushLog create(Transaction transaction, String type, ReplayDevice device) {
    CollectionVersion collection = transaction.catalog().requireByName(type);
    var site = new Value.Text(device.site);
    DocId docId =
        transaction
            .writer(Principal.ANONYMOUS)
            .create(
                collection,
                Map.of(
                    "site",
                    site,
                    "sensor",
                    site,
                    "number",
                    new Value.Int(++number),
                    "celsius",
                    new Value.Float64(20.5)),
                DocumentWriter.EncryptionChoice.NONE);
    Cid head = transaction.commits().tip(collection, docId).orElseThrow().heads().getFirst();
    List<Bytes> blocks = new ArrayList<>();
    collect(transaction.commits(), head, blocks);
    return new PushLog(
        docId,
        head,
        collection.collectionId(),
        device.id(),
        blocks.get(0),
        blocks.subList(1, blocks.size()));
  }

  private static void collect(CommitReader commits, Cid cid, List<Bytes> blocks) {
    blocks.add(Objects.requireNonNull(commits.raw(cid)));
    commits
        .block(cid)
        .ifPresent(block -> {
          Optional.ofNullable(block.signature()).ifPresent(it -> collect(commits, it, blocks));
          block.links().forEach(link -> collect(commits, link.cid(), blocks));
          block.heads().forEach(parent -> collect(commits, parent, blocks));
        });
  }
}
