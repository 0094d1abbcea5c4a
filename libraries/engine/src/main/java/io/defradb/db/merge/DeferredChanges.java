package io.defradb.db.merge;

import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.log.Origin;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.logging.Loggers;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A periodic task that applies field changes that peers sent before the local schema had the field,
 * once the field has been added. Call it periodically, from one thread. A call is cheap: it reads
 * only the catalog if that is unchanged, and makes one store look-up if no changes are waiting.
 */
public final class DeferredChanges {
  private static final int DOCUMENTS_AT_ONCE = 100;

  /** Limits the documents of one field that the transaction of a schema change updates. */
  private static final int DOCUMENTS_WITH_SCHEMA = 1_000;

  private final Database database;
  private long doneFor;

  public DeferredChanges(Database database) {
    this.database = database;
  }

  /**
   * Applies the changes of the fields that a transaction has added, so that nobody sees these
   * fields without their values. Documents beyond a limit are left to {@link #apply}.
   *
   * @param before the active collections before the fields were added
   */
  public static void applyToAddedFields(Transaction transaction, List<CollectionVersion> before) {
    for (CollectionVersion former : before) {
      CollectionVersion current =
          transaction.catalog().activeById(former.collectionId()).orElse(former);
      for (CollectionField field : current.fields()) {
        if (former.indexOf(field.name()) < 0
            && transaction.merger().applyLate(current, field.name(), null, DOCUMENTS_WITH_SCHEMA)
                != null) {
          transaction.afterCommit(() -> warnOfRest(current, field));
        }
      }
    }
  }

  private static void warnOfRest(CollectionVersion collection, CollectionField field) {
    Loggers.get("db")
        .atWarn()
        .addKeyValue("Collection", collection.name())
        .addKeyValue("Field", field.name())
        .log(
            "Peers have sent many values of the new field, which appear in the background. A write before that is a conflict");
  }

  /**
   * Applies all changes whose fields exist now. After a transaction conflict, the rest is left for
   * the next call.
   */
  public void apply() {
    long generation;
    List<CollectionVersion> collections;
    try (Transaction transaction = database.begin(true)) {
      generation = transaction.catalog().generation();
      if (generation == doneFor) {
        return;
      }
      boolean isNone = new DeferredFields(transaction.local()).isEmpty();
      collections = isNone ? List.of() : transaction.catalog().active();
    }
    try {
      for (CollectionVersion collection : collections) {
        for (CollectionField field : collection.fields()) {
          DocId last = null;
          do {
            last = applySome(collection.name(), field.name(), last);
          } while (last != null);
        }
      }
      doneFor = generation;
    } catch (DefraException e) {
      if (e.code() != ErrorCode.TXN_CONFLICT) {
        throw e;
      }
    }
  }

  /** Returns the document after which to continue, {@code null} = none are left. */
  private @Nullable DocId applySome(String collection, String field, @Nullable DocId after) {
    try (Transaction transaction = database.begin(Origin.LOCAL)) {
      DocId last =
          transaction
              .catalog()
              .activeByName(collection)
              .map(version ->
                  transaction.merger().applyLate(version, field, after, DOCUMENTS_AT_ONCE))
              .orElse(null);
      transaction.commit();
      return last;
    }
  }
}
