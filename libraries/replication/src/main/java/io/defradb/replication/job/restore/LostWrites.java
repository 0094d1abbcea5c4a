package io.defradb.replication.job.restore;

import io.defradb.acp.Principal;
import io.defradb.dag.Block;
import io.defradb.dag.SealedBlocks;
import io.defradb.db.CommitReader;
import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.StoredDocument;
import io.defradb.db.Transaction;
import io.defradb.db.account.Cure;
import io.defradb.db.account.Notice;
import io.defradb.db.keys.StoredFields;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.Origin;
import io.defradb.db.merge.MergeQueue;
import io.defradb.db.retention.marker.HistoryCut;
import io.defradb.db.secret.FieldKeys;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.document.ValueCbor;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Cid;
import io.defradb.replication.Problem;
import io.defradb.replication.gate.problem.Warnings;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Repeats the writes that a restored node or a replacing device has made before the earlier commits
 * arrived, and that have lost against them. Such a write is the later one, although its commit is
 * lower. {@link DisplacedWrites} finds these writes. One that was replaced without a conflict gets
 * a warning instead if it may be the older one.
 *
 * @param self this node's DID
 * @param signers the DIDs of this node, and of the devices that it replaces
 * @param restoredSeq the log position of the {@link RestorePoint}
 * @param startSeq the end of the log when the node started
 */
public record LostWrites(
    Database database,
    Warnings warnings,
    String self,
    Set<String> signers,
    long restoredSeq,
    long startSeq) {
  private static final String REPLACED =
      "changes that this node had lost by a restore, a truncation or a replacement have replaced a write that it may have made"
          + " after them. Write the value again if it is needed";

  /** Creates the service while the node starts. {@code self} is empty if it has no DID. */
  public static LostWrites atStart(Database database, Warnings warnings, String self) {
    try (Transaction transaction = database.begin(true)) {
      long startSeq = transaction.log().newestSeq();
      long restoredSeq = RestorePoint.seqOfReplicator(transaction, startSeq);
      return new LostWrites(database, warnings, self, Set.of(self), restoredSeq, startSeq);
    }
  }

  /** Returns the same service for a device that replaces others. */
  LostWrites replacing(List<String> dids) {
    Set<String> all = Stream.concat(Stream.of(self), dids.stream()).collect(Collectors.toSet());
    return new LostWrites(database, warnings, self, all, restoredSeq, startSeq);
  }

  /** Returns the same service for a hub, which stores its {@link RestorePoint}. */
  LostWrites since(RestorePoint restore) {
    return new LostWrites(database, warnings, self, signers, restore.seq(), startSeq);
  }

  /**
   * Writes the lost values of a document again, in one new commit.
   *
   * @param returned an applied commit that this node had lost
   * @return why a write cannot win; empty if there is no such write
   */
  Optional<Problem> repeat(CollectionVersion collection, DocId docId, Cid returned) {
    try {
      ConflictRetry.OWN.execute(() -> repeatOnce(collection.collectionId(), docId, returned));
      return Optional.empty();
    } catch (DefraException failure) {
      if (failure.code().category().isRetryable()) {
        throw failure;
      }
      return Optional.of(
          new Problem(
              Notice.LOST_WRITE,
              collection.name(),
              docId.text(),
              "",
              "",
              "a write did not win against a commit that this node had lost by a restore or a replacement, and cannot be repeated: "
                  + failure.text()));
    }
  }

  private void repeatOnce(String collectionId, DocId docId, Cid returned) {
    try (Transaction transaction = database.begin(Origin.LOCAL)) {
      CollectionVersion collection = MergeQueue.collection(transaction.catalog(), collectionId);
      CommitReader commits = transaction.commits();
      LogEntry tip = commits.entry(returned).orElse(null);
      CommitReader.DocumentHeads heads = commits.heads(docId).orElse(null);
      StoredDocument document =
          transaction.documents(Principal.NODE).get(collection, docId, true).orElse(null);
      if (tip == null || heads == null || document == null) {
        return;
      }
      HistoryCut cut = transaction.markers().of(collectionId, docId).cut();
      var displaced = new DisplacedWrites(commits, heads.composite(), cut, tip, self, signers);
      if (document.isDeleted()) {
        if (displaced
            .localHead(heads.composite())
            .flatMap(commits::entry)
            .filter(entry -> entry.op() != LogEntry.Op.DELETE)
            .isPresent()) {
          throw new DefraException(ErrorCode.DOCUMENT_DELETED, "the document was deleted");
        }
        return;
      }
      Map<String, Value> lost = new TreeMap<>();
      long afterSeq =
          TruncatedHistories.mayBeRecreated(transaction, collection, heads.composite())
              ? 0
              : restoredSeq;
      for (CommitReader.FieldHeads field : heads.fields()) {
        String name = field.fieldName();
        int place = collection.indexOf(name);
        if (place < 0 || collection.fields().get(place).crdt().isCounter()) {
          continue;
        }
        DisplacedWrites.Displaced write = displaced.find(field, afterSeq, startSeq).orElse(null);
        if (write == null) {
          continue;
        }
        Supplier<Value> written = () -> value(transaction, collection, place, write.block());
        WriteFate fate =
            WriteFate.of(
                write.isLater(),
                collection.isSecret(name),
                () -> written.get().equals(document.value(place)));
        if (fate == WriteFate.WRITE_AGAIN) {
          lost.put(name, written.get());
        } else if (fate == WriteFate.REPORT) {
          warn(collection.name(), docId.text(), REPLACED, Cure.NONE);
        }
      }
      if (!lost.isEmpty()) {
        transaction.writer(Principal.NODE).forCopies().update(collection, docId, lost);
        transaction.commit();
      }
    }
  }

  private static Value value(
      Transaction transaction, CollectionVersion collection, int place, Cid written) {
    Block block = transaction.commits().block(written).orElseThrow();
    return ValueCbor.decode(
        StoredFields.kind(collection.fields().get(place)),
        SealedBlocks.isSealed(block)
            ? FieldKeys.of(transaction, collection).open(block)
            : transaction.merger().value(written));
  }

  /** Adds a document to the node's note of lost writes. */
  void warn(String collection, String docId, String detail, Cure cure) {
    warnings.add(Notice.LOST_WRITE, collection, docId, detail, cure);
  }
}
