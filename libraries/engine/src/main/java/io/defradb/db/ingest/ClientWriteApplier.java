package io.defradb.db.ingest;

import io.defradb.acp.Principal;
import io.defradb.db.DocumentReader;
import io.defradb.db.DocumentWriter;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.StoredDocument;
import io.defradb.db.Transaction;
import io.defradb.db.identity.KeyFinder.Found;
import io.defradb.db.ingest.ClientBatch.Write;
import io.defradb.db.ingest.ClientResult.Applied;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.DocumentIdentity;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Applies the writes of a {@link ClientBatch} inside one transaction. A field is set only if it
 * still has the value that the client has replaced. Not thread-safe.
 */
final class ClientWriteApplier {
  private final Transaction transaction;
  private final Principal principal;
  private final DocumentReader documents;
  private final DocumentFinder finder;
  private final DocumentWriter writer;

  ClientWriteApplier(Transaction transaction, Principal principal) {
    this.transaction = transaction;
    this.principal = principal;
    this.documents = transaction.documents(principal);
    this.finder = new DocumentFinder(documents, transaction.local());
    this.writer = transaction.writer(principal).forOfflineWrites();
  }

  Applied apply(Write write) {
    principal.rights().requireWrite(write.collection());
    principal.rights().requireRead(write.collection());
    CollectionVersion version = transaction.catalog().requireByName(write.collection());
    version.requireNoView();
    var collection = new IngestCollection(version);
    return switch (write.action()) {
      case ClientBatch.Upsert(var key) -> upsert(collection, collection.parseKey(key), write);
      case ClientBatch.Update(String docId) ->
          update(collection, require(version, docId, false), write);
      case ClientBatch.Delete(String docId) -> {
        StoredDocument stored = require(version, docId, true);
        if (!stored.isDeleted()) {
          writer.delete(version, stored.docId());
        }
        yield new Applied(stored.docId().text(), List.of());
      }
    };
  }

  private StoredDocument require(CollectionVersion version, String id, boolean isDeletedShown) {
    var docId = new DocId(id);
    writer.requireNotEvicted(version, docId);
    return documents
        .get(version, docId, isDeletedShown)
        .orElseThrow(() ->
            new DefraException(
                ErrorCode.DOCUMENT_NOT_FOUND,
                "no document for the given ID exists",
                "DocID",
                docId));
  }

  private Applied upsert(IngestCollection collection, Map<String, Value> key, Write write) {
    if (!collection.version().identity().isKey(key.keySet())) {
      throw IngestCollection.invalidKey(
          "the collection does not declare this key", "Fields", key.keySet());
    }
    for (String name : values(collection, write.document()).keySet()) {
      if (key.containsKey(name)) {
        throw IngestCollection.invalidKey("the document repeats its key", "Field", name);
      }
    }
    Found found = finder.byKey(collection, key, false);
    if (found.live() != null) {
      return update(collection, found.live(), write);
    }
    writer.createByKey(
        collection.version(),
        new DocumentWriter.FreeKey(key, found.generation(), found.docId()),
        values(collection, write.document()),
        increments(collection, write),
        EncryptionChoice.NONE);
    return new Applied(found.docId().text(), List.of());
  }

  private Applied update(IngestCollection collection, StoredDocument stored, Write write) {
    Bytes json = write.expected();
    Map<String, Value> expected = json == null ? Map.of() : collection.parseStored(json);
    var changes = new LinkedHashMap<>(increments(collection, write));
    List<String> conflicts = new ArrayList<>();
    for (Map.Entry<String, Value> field : values(collection, write.document()).entrySet()) {
      String name = field.getKey();
      Value wanted = field.getValue();
      Value replaced = expected.getOrDefault(name, Value.NULL);
      int position = collection.position(name);
      if (wanted.equals(replaced)) {
        continue;
      }
      // A hidden value is never compared. The writer decides whether the caller may replace it.
      if (stored.isHidden(position) || stored.value(position).equals(replaced)) {
        changes.put(name, wanted);
      } else if (!stored.value(position).equals(wanted)) {
        conflicts.add(name);
      }
    }
    if (!changes.isEmpty()) {
      writer.update(collection.version(), stored.docId(), changes);
    }
    return new Applied(stored.docId().text(), conflicts);
  }

  private static Map<String, Value> values(IngestCollection collection, @Nullable Bytes json) {
    var values = new LinkedHashMap<String, Value>();
    if (json != null) {
      values.putAll(collection.parseDocument(json));
    }
    if (collection.hasGenerations()) {
      values.remove(DocumentIdentity.GENERATION); // the node sets it
    }
    return values;
  }

  private static Map<String, Value> increments(IngestCollection collection, Write write) {
    Bytes json = write.increments();
    return json == null ? Map.of() : collection.parseIncrements(json);
  }
}
