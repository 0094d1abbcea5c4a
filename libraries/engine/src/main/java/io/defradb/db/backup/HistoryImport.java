package io.defradb.db.backup;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.acp.Principal;
import io.defradb.db.Catalog;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.backup.HistoryMark.Collections.Entry;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.json.JsonWording;
import io.defradb.schema.CollectionVersion;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Restores the commits of an export so that a failure changes nothing: checks the file and its
 * collections, then applies all commits in one transaction. If that is not possible, it commits
 * them in parts.
 */
public final class HistoryImport {
  private static final String UNPROTECTED =
      "To import the documents without this protection, remove \""
          + JsonHistory.KEY
          + "\" from a JSON export";

  private final BackupSource car;
  private final HistoryRestore.Contents contents;

  /** Checks a history file. Throws INVALID_ARGUMENT. */
  HistoryImport(BackupSource car) throws IOException {
    this.car = car;
    try (InputStream in = car.open()) {
      this.contents = HistoryRestore.check(in);
    }
  }

  /**
   * Finds and checks the commits of an export of any kind. Returns {@code null} if it has only
   * values.
   *
   * @throws DefraException INVALID_ARGUMENT
   */
  public static @Nullable HistoryImport open(BackupSource file) throws IOException {
    try (InputStream in = file.open()) {
      if (ExistingBackup.isHistory(in)) {
        return new HistoryImport(file);
      }
    }
    return JsonHistory.isIn(file)
        ? new HistoryImport(() -> new JsonHistory.Reader(file.open()))
        : null;
  }

  /** Returns the description of the file's types, or {@code null} if it has none. */
  public @Nullable JsonNode types() throws IOException {
    return ExportedTypes.read(car, true);
  }

  /**
   * Rejects a JSON export whose values were edited, because its commits lack the edits.
   *
   * @throws DefraException INVALID_ARGUMENT, INVALID_JSON
   */
  public void requireUnedited(BackupSource file) throws IOException {
    HistoryMark.Values values = contents.values();
    if (values == null) {
      return;
    }
    var digest = new ValuesDigest();
    try (var reader = new BackupReader(file.open(), collection -> {}, JsonWording.PLAIN)) {
      for (BackupDocument next = reader.next(); next != null; next = reader.next()) {
        digest.add(next);
      }
    }
    if (!digest.result().equals(values.digest())) {
      throw invalid(
          "the documents in the file were edited, so they differ from its commits. Import the"
              + " unchanged export, or create new documents from the values with --values-only");
    }
  }

  /**
   * Rejects an import of only the values if the documents would lose a protection.
   *
   * @throws DefraException INVALID_ARGUMENT, also if the file has no values
   */
  public void requireValuesProtected(Catalog catalog) {
    HistoryMark.Values values = contents.values();
    if (values == null) {
      throw invalid("the file has only commits: import it without --values-only");
    }
    if (!values.encrypted().isEmpty()) {
      throw invalid(
          "only the commits keep the encryption of the documents in "
              + String.join(", ", values.encrypted())
              + ": import without --values-only. "
              + UNPROTECTED);
    }
    Set<String> lost = new TreeSet<>(values.secrets());
    catalog.active().stream().flatMap(BackupFields::secrets).forEach(lost::remove);
    if (!lost.isEmpty()) {
      throw invalid(
          "this node lacks the @permission of "
              + String.join(", ", lost)
              + ": add it. "
              + UNPROTECTED);
    }
    for (Entry entry : contents.collections()) {
      catalog.activeByName(entry.name()).ifPresent(collection -> requirePolicy(entry, collection));
    }
  }

  private static void requirePolicy(Entry entry, CollectionVersion collection) {
    if (entry.hasPolicy() && collection.policy() == null) {
      throw invalid(
          "the documents of "
              + collection.name()
              + " were protected by a policy, but this node has none for them: add the type with"
              + " its @policy. "
              + UNPROTECTED);
    }
  }

  private static DefraException invalid(String text) {
    return new DefraException(ErrorCode.INVALID_ARGUMENT, text);
  }

  /**
   * Restores all commits in transactions of its own.
   *
   * @param isPartial whether the import may leave something out
   * @throws DefraException INVALID_ARGUMENT, COLLECTION_NOT_FOUND, FORBIDDEN, and the errors of a
   *     merge
   */
  public BackupWarnings read(Database database, Principal principal, boolean isPartial)
      throws IOException {
    try (Transaction together = database.begin(false)) {
      BackupWarnings warnings = read(together, principal, isPartial);
      together.commit();
      return warnings;
    } catch (DefraException failure) {
      if (!RestoreTransactions.needsSeparate(failure)) {
        throw failure.with("Stored", "nothing");
      }
    }
    try {
      return apply(RestoreTransactions.separate(database), principal, isPartial);
    } catch (DefraException failure) {
      throw failure.with("Stored", "a part, repeat the restore to complete it");
    }
  }

  /** Restores all commits in the caller's transaction, which must be discarded after a failure. */
  public BackupWarnings read(Transaction transaction, Principal principal, boolean isPartial)
      throws IOException {
    checkCollections(transaction.catalog());
    transaction.checkCapacity(contents.blocks() / 2); // most commits have a field block, too
    return apply(RestoreTransactions.together(transaction), principal, isPartial);
  }

  private BackupWarnings apply(
      HistoryRestore.Transactions transactions, Principal principal, boolean isPartial)
      throws IOException {
    var warnings = new BackupWarnings(isPartial);
    try (InputStream in = car.open()) {
      new HistoryRestore(transactions, principal, warnings).read(in);
    }
    return warnings;
  }

  /** Throws COLLECTION_NOT_FOUND with all collections that this node lacks. */
  private void checkCollections(Catalog catalog) {
    var missing = new ArrayList<String>();
    for (Entry entry : contents.collections()) {
      catalog
          .activeById(entry.id())
          .ifPresentOrElse(
              collection -> requirePolicy(entry, collection),
              () -> missing.add(describe(entry, catalog)));
    }
    if (!missing.isEmpty()) {
      throw new DefraException(
          ErrorCode.COLLECTION_NOT_FOUND,
          "the collection of a history does not exist, add its schema first"
              + (contents.values() == null
                  ? ""
                  : ", or create new documents from the values with --values-only"),
          "Missing",
          String.join("; ", missing));
    }
  }

  private static String describe(Entry entry, Catalog catalog) {
    if (entry.name().isEmpty()) {
      return "the collection with the ID " + entry.id() + " (a newer export has its name)";
    }
    String first = "first version had the fields " + String.join(", ", entry.firstFields());
    return catalog.activeByName(entry.name()).isEmpty()
        ? entry.name() + " (ID " + entry.id() + ", its " + first + ")"
        : entry.name()
            + " exists here, but not with the ID "
            + entry.id()
            + ". The ID depends on how a type is first added: drop it, and add it in the same"
            + " steps as on the exporting node, where its "
            + first;
  }
}
