package io.defradb.db.write;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.DocumentWriter.FreeKey;
import io.defradb.db.StoredDocument;
import io.defradb.db.apply.ApplyContext;
import io.defradb.db.identity.DeclaredKey;
import io.defradb.db.identity.Generations;
import io.defradb.db.identity.InitialCounters;
import io.defradb.db.identity.KeyFinder;
import io.defradb.db.identity.Referrers;
import io.defradb.db.migrate.Migrations;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionVersion;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Creates and upserts the documents of business keys. A key whose document was deleted gets a new
 * generation, and relations to the deleted document move to the new one. Not thread-safe.
 *
 * @param writer checks and stores the commits
 */
record KeyedWrites(
    StoreWriter writer,
    ApplyContext target,
    KeyFinder finder,
    WriteRandom random,
    Embeddings embeddings,
    Migrations migrations) {
  /** Creates the document of a declared key, or throws DOCUMENT_EXISTS. */
  DocId create(
      CollectionVersion collection, Map<String, Value> given, EncryptionChoice encryption) {
    return upsert(
        collection,
        given,
        encryption,
        stored -> {
          throw new DefraException(
              ErrorCode.DOCUMENT_EXISTS,
              "a document with this key already exists: update or upsert it",
              "Key",
              String.join(",", collection.identity().key()),
              "DocID",
              stored.docId());
        });
  }

  DocId upsert(
      CollectionVersion collection,
      Map<String, Value> given,
      EncryptionChoice encryption,
      Function<StoredDocument, Map<String, Value>> changes) {
    Map<String, Value> values = completed(collection, given);
    Map<String, Value> key = DeclaredKey.require(collection, values);
    KeyFinder.Found found = finder.find(collection, key);
    if (found.live() == null) {
      FreeKey free =
          Generations.choose(
              collection, new FreeKey(key, found.generation(), found.docId()), values);
      Map<String, Value> increments =
          writer.sharesCounts() ? Map.of() : InitialCounters.among(collection, given);
      increments.keySet().forEach(values::remove);
      createKeyed(collection, free, values, increments, encryption);
      return free.docId();
    }
    Map<String, Value> changed = changes.apply(found.live());
    if (!changed.isEmpty()) {
      writer.update(collection, found.docId(), changed, encryption);
    }
    return found.docId();
  }

  void createByKey(
      CollectionVersion collection,
      FreeKey key,
      Map<String, Value> values,
      Map<String, Value> increments,
      EncryptionChoice encryption) {
    Map<String, Value> all = new LinkedHashMap<>(values);
    all.putAll(key.values());
    // The commits check the values, so values that need no completion are not resolved twice.
    boolean isComplete =
        collection.identity().generated().isEmpty() && FieldInput.isComplete(collection, all);
    createKeyed(
        collection, key, isComplete ? all : completed(collection, all), increments, encryption);
  }

  /** Creates the document of a key from all its values; changes the map. */
  private void createKeyed(
      CollectionVersion collection,
      FreeKey key,
      Map<String, Value> values,
      Map<String, Value> increments,
      EncryptionChoice encryption) {
    Map<String, Value> content = Generations.content(collection, key);
    values.values().removeIf(Value::isNull);
    if (!collection.vectorEmbeddings().isEmpty()) {
      values.putAll(
          embeddings.made(
              collection, FieldInput.resolve(collection, values, false), name -> Value.NULL));
    }
    content.keySet().forEach(values::remove);
    List<NewCommit> planned =
        writer.keyedCommits(collection, encryption).of(content, values, increments);
    // The search for the key has not seen documents that a policy or a lens hides.
    boolean isKeyChecked =
        key.generation() == 0 && collection.policy() == null && !migrations.areFor(collection);
    writer.insert(collection, key.docId(), content, planned, encryption, isKeyChecked);
    finder
        .predecessor(collection, key.values(), key.generation())
        .ifPresent(deleted ->
            new Referrers(target.catalog(), finder.documents(), writer)
                .move(collection, List.of(deleted.docId()), key.docId()));
  }

  /** Returns a new document's values by their stored names, with defaults and generated values. */
  private Map<String, Value> completed(CollectionVersion collection, Map<String, Value> given) {
    return FieldInput.values(
        FieldInput.resolve(collection, writer.withGenerated(collection, given), true));
  }
}
