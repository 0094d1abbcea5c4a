package io.defradb.db.txn;

import io.defradb.acp.CollectionRights;
import io.defradb.db.DocumentWriter;
import io.defradb.db.StoredDocument;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Rejects every write to a collection that the roles of the caller do not include. A change of a
 * stored document also needs the right to read.
 */
record RoleCheckedWriter(DocumentWriter writer, CollectionRights rights) implements DocumentWriter {
  @Override
  public DocId create(
      CollectionVersion collection, Map<String, Value> given, EncryptionChoice encryption) {
    rights.requireWrite(collection.name());
    return writer.create(collection, given, encryption);
  }

  @Override
  public void createWithId(
      CollectionVersion collection,
      DocId docId,
      Map<String, Value> values,
      EncryptionChoice encryption) {
    rights.requireWrite(collection.name());
    writer.createWithId(collection, docId, values, encryption);
  }

  @Override
  public void createByKey(
      CollectionVersion collection,
      FreeKey key,
      Map<String, Value> values,
      Map<String, Value> increments,
      EncryptionChoice encryption) {
    rights.requireWrite(collection.name());
    writer.createByKey(collection, key, values, increments, encryption);
  }

  @Override
  public DocId upsert(
      CollectionVersion collection,
      Map<String, Value> given,
      EncryptionChoice encryption,
      Function<StoredDocument, Map<String, Value>> changes) {
    requireChange(collection);
    return writer.upsert(collection, given, encryption, changes);
  }

  @Override
  public void update(CollectionVersion collection, DocId docId, Map<String, Value> changes) {
    requireChange(collection);
    writer.update(collection, docId, changes);
  }

  @Override
  public void update(
      CollectionVersion collection,
      DocId docId,
      Map<String, Value> changes,
      EncryptionChoice encryption) {
    requireChange(collection);
    writer.update(collection, docId, changes, encryption);
  }

  @Override
  public boolean updateOnce(
      CollectionVersion collection,
      FreeKey key,
      Map<String, Value> changes,
      Map<String, Value> increments,
      String recordId,
      Predicate<Cid> isApplied) {
    requireChange(collection);
    return writer.updateOnce(collection, key, changes, increments, recordId, isApplied);
  }

  @Override
  public void delete(CollectionVersion collection, DocId docId) {
    requireChange(collection);
    writer.delete(collection, docId);
  }

  @Override
  public void requireNotEvicted(CollectionVersion collection, DocId docId) {
    rights.requireRead(collection.name());
    writer.requireNotEvicted(collection, docId);
  }

  private void requireChange(CollectionVersion collection) {
    rights.requireWrite(collection.name());
    rights.requireRead(collection.name());
  }

  /** The rights of the wrapped writer: they allow every collection, and pass denials on. */
  record Unchecked(CollectionRights caller) implements CollectionRights {
    @Override
    public boolean mayRead(String collection) {
      return true;
    }

    @Override
    public boolean mayWrite(String collection) {
      return true;
    }

    @Override
    public void noteDenial(String collection, String docId) {
      caller.noteDenial(collection, docId);
    }
  }

  @Override
  public DocumentWriter forImports() {
    writer.forImports();
    return this;
  }

  @Override
  public DocumentWriter forCopies() {
    writer.forCopies();
    return this;
  }

  @Override
  public DocumentWriter forOfflineWrites() {
    writer.forOfflineWrites();
    return this;
  }
}
