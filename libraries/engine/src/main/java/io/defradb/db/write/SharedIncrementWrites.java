package io.defradb.db.write;

import io.defradb.db.DocumentWriter;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.DocumentWriter.FreeKey;
import io.defradb.db.identity.Generations;
import io.defradb.document.DocId;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Adds the increments of one record to a document so that they count once, however many nodes add
 * them. It applies the commits of a {@link SharedIncrement}, and merges them by an ordinary update.
 * Not thread-safe.
 *
 * @param writer checks and stores the update
 */
record SharedIncrementWrites(StoreWriter writer, BlockFactory blocks) {
  /** Implements {@link DocumentWriter#updateOnce}. */
  boolean updateOnce(
      CollectionVersion collection,
      FreeKey key,
      Map<String, Value> changes,
      Map<String, Value> increments,
      String recordId,
      Predicate<Cid> isApplied) {
    DocId docId = key.docId();
    Map<String, FieldInput.Written> amounts = FieldInput.resolve(collection, increments, false);
    requireShared(collection.policy() == null, "the collection has a policy");
    requireShared(
        amounts.values().stream().allMatch(field -> field.kind() == FieldKind.INT),
        "the counter is not an Int");
    requireShared(
        docId.equals(Generations.docId(collection, key.values(), key.generation())),
        "the DocID is not derived from the key");
    var shared =
        SharedIncrement.of(
            blocks,
            docId,
            FieldInput.resolve(collection, Generations.content(collection, key), false),
            amounts,
            recordId,
            writer.keyedCommits(collection, EncryptionChoice.NONE)::oldestVersionWith);
    if (shared.increment().fields().stream()
        .allMatch(field -> isApplied.test(field.made().cid()))) {
      if (!changes.isEmpty()) {
        writer.update(collection, docId, changes);
      }
      return !changes.isEmpty();
    }
    Map<String, Value> merging = new LinkedHashMap<>(changes);
    amounts
        .keySet()
        .forEach(name -> merging.put(name, new Value.Int(0))); // joins the counter's heads
    writer.update(
        collection,
        docId,
        merging,
        (change, before) -> {
          requireShared(!change.isEncrypted(amounts.values()), "the document is encrypted");

          amounts
              .values()
              .forEach(field -> StoreWriter.checkIncrement(collection, docId, before, field));
          change.apply(shared.root(), isApplied);
          change.apply(shared.increment(), isApplied);
        });
    return true;
  }

  private static void requireShared(boolean isPossible, String reason) {
    if (!isPossible) {
      throw new DefraException(
          ErrorCode.UNSUPPORTED,
          "the increment could count twice on several hubs, or after a restore",
          "Reason",
          reason);
    }
  }
}
