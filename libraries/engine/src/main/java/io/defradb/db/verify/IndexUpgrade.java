package io.defradb.db.verify;

import io.defradb.db.account.Cure;
import io.defradb.db.account.NewNote;
import io.defradb.db.account.Notice;
import io.defradb.db.account.NoticeStore;
import io.defradb.db.index.DocumentIndexes;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.keys.DocumentRecord;
import io.defradb.db.keys.StoredFields;
import io.defradb.db.txn.Inspection;
import io.defradb.db.txn.StoreDatabase;
import io.defradb.document.DocId;
import io.defradb.logging.Loggers;
import io.defradb.multiformats.Bytes;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.IndexDescription;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import java.time.InstantSource;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Gives equal values equal index entries in a store that has indexed times, floats and JSON as they
 * were written. It reads the collections with such indexes once, and can be repeated after a crash.
 * Documents that then violate a unique index stay, and are reported. Nothing else may use the
 * database.
 */
public final class IndexUpgrade {
  private static final Logger LOG = Loggers.get("db");
  private static final int PAGE_DOCUMENTS = 1024;

  private final StoreDatabase database;
  private final InstantSource clock;
  private byte @Nullable [] from;
  private long duplicates;

  public IndexUpgrade(StoreDatabase database, InstantSource clock) {
    this.database = database;
    this.clock = clock;
  }

  /** Returns whether the indexes of a collection may have entries that are not upgraded yet. */
  static boolean isPending(Inspection view, CollectionVersion collection) {
    return !DocumentIndexes.withSeveralForms(collection).isEmpty()
        && !DocumentIndexes.ARE_NORMAL.exists(view.transaction().local());
  }

  /** Upgrades the indexes, unless that is done. */
  public void run() {
    if (database.read(
        it -> it.catalog().all().isEmpty() || DocumentIndexes.ARE_NORMAL.exists(it.local()))) {
      return;
    }
    for (CollectionVersion collection : database.read(it -> it.catalog().active())) {
      if (!DocumentIndexes.withSeveralForms(collection).isEmpty()) {
        upgrade(collection);
      }
    }
    database.inspect(
        false, view -> DocumentIndexes.ARE_NORMAL.set(view.transaction().local(), true));
  }

  private void upgrade(CollectionVersion collection) {
    LOG.atInfo().addKeyValue("Collection", collection.name()).log("Upgrading indexes");
    KeyRange all =
        DocumentKey.range(database.read(it -> it.catalog().shortId(collection.collectionId())));
    duplicates = 0;
    from = all.from();
    while (from != null) {
      var rest = new KeyRange(from, all.to());
      database.inspect(false, view -> upgradePage(view, collection, rest));
    }
    if (duplicates > 0) {
      LOG.atWarn()
          .addKeyValue("Collection", collection.name())
          .addKeyValue("Count", duplicates)
          .addKeyValue("Cause", Notice.UNIQUE_INDEX.label())
          .log(
              "Documents have equal values in a unique index: find them with `defradb verify`, and change or delete one of each pair");
    }
  }

  private void upgradePage(Inspection view, CollectionVersion collection, KeyRange rest) {
    from = null;
    try (Cursor documents = view.overlay().snapshot().cursor(ColumnFamilies.STATE, rest, false)) {
      for (int count = 0; documents.next(); count++) {
        if (count == PAGE_DOCUMENTS) {
          from = documents.key();
          return;
        }
        DocumentRecord record = DocumentRecord.decodeValues(documents.value());
        if (!record.isDeleted()) {
          view.overlay().spillIfFull();
          upgrade(
              view,
              collection,
              DocumentKey.docId(documents.key()),
              StoredFields.values(collection, record));
        }
      }
    }
  }

  private void upgrade(
      Inspection view, CollectionVersion collection, DocId docId, Map<String, Bytes> values) {
    for (IndexDescription index : DocumentIndexes.withSeveralForms(collection)) {
      if (view.indexes()
          .normalize(view.overlay(), view.shortId(collection), collection, index, docId, values)) {
        duplicates++;
        String fields =
            index.fields().stream()
                .map(IndexDescription.IndexedField::name)
                .collect(Collectors.joining(","));
        new NoticeStore(view.transaction())
            .note(
                new NewNote(
                    Notice.UNIQUE_INDEX,
                    collection.name(),
                    docId.text(),
                    1,
                    "another document has an equal value in a unique index, such as the same instant in another time zone. Change or delete one of them. Field: "
                        + fields,
                    new Cure(Cure.Kind.UNIQUE, fields),
                    clock.instant()),
                false);
      }
    }
  }
}
