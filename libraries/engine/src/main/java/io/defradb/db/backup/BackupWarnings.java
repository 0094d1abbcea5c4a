package io.defradb.db.backup;

import io.defradb.db.Transaction;
import io.defradb.db.identity.InitialCounters;
import io.defradb.db.retention.marker.DocumentMarkers;
import io.defradb.db.retention.marker.Eviction;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.logging.Loggers;
import io.defradb.schema.CollectionVersion;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Decides what happens if an export or import would leave something out. It fails, unless its
 * caller has asked for a partial result; then each kind of loss becomes one warning, which names
 * the collections or fields that it concerns. Not thread-safe.
 */
public final class BackupWarnings {
  private static final Logger LOG = Loggers.get("db");
  private static final int NAMES_MAX = 20;

  /** The kinds of warnings, with their causes and remedies. */
  enum Kind {
    /** It has no number, because the caller may not know how many documents others have. */
    UNREADABLE(
        "the export lacks documents of %s that its identity may not read",
        "Give the identity of their owner or of the node"),
    RELATIONSHIPS(
        "the export lacks relationships of documents in %s that belong to other owners",
        "Give the identity of the node"),
    SECRET_FIELDS(
        "the export lacks values of %s that its identity may not read, or whose keys this node lacks",
        "Give an identity that may read them, on a node that has the keys"),
    EVICTED("the export lacks documents of %s that this node has evicted", "Export at a keeper"),
    CUT(
        "the export lacks the commits of documents in %s, whose histories are cut and cannot be"
            + " summarized",
        "Export at a keeper"),
    INACTIVE(
        "the export lacks the documents of %s, which has no active version",
        "Activate a version, or name the other collections"),
    DEFINITIONS("the types in the export lack %s", "Export without types"),
    DECRYPTED(
        "an import of only the values creates the encrypted documents of %s without encryption",
        "Export the commits, too"),
    LINKED(
        "an import of only the values gives changed documents new DocIDs, which breaks the links %s",
        "Export the related collections into the same file, or export the commits, too"),
    NEW_OWNER(
        "documents of %s get the importing identity as their owner, and lose their relationships",
        "Import with the identity of their owner, of the node or of an administrator"),
    SEALED(
        "values of %s stay encrypted, because the file lacks their keys or this node lacks their"
            + " @permission",
        "Export with an identity that may read them, and add the @permission"),
    UNAPPLIED(
        "values of %s are not shown, because this node lacks these fields or defines them"
            + " differently",
        "Add the fields as on the exporting node"),
    INEXACT(
        "counters of %s may lack increments, because their histories are cut",
        "Import into a node without these documents"),
    NOT_UNIQUE(
        "imported documents violate a unique index of %s",
        "Change the stored documents, or drop the index"),
    NOT_UNIQUE_IN_FILE(
        "the file's documents violate a unique index of %s. `defradb verify` names them", null),
    ERASED("the import leaves out documents of %s, because they were erased", "Use a later export"),
    STAYS_EVICTED(
        "the import leaves out documents of %s that this node has evicted", "Import at a keeper"),
    EXISTING("stored documents of %s stay as they are, whatever values the file has", null),
    COUNTERS(
        "the file has only the totals of the counters %s. If this database syncs with a peer that"
            + " has the same documents, their increments count twice",
        null);

    private final String format;

    /** Is {@code null} if nothing is lost. */
    private final @Nullable String remedy;

    Kind(String format, @Nullable String remedy) {
      this.format = format;
      this.remedy = remedy;
    }
  }

  private final boolean isPartial;
  private final Map<Kind, SortedSet<String>> names = new EnumMap<>(Kind.class);

  /** Begins an export or import. {@code isPartial} says whether its caller accepts losses. */
  BackupWarnings(boolean isPartial) {
    this.isPartial = isPartial;
  }

  /** Adds a warning. Throws INVALID_ARGUMENT for a loss that the caller has not accepted. */
  void add(Kind kind, String name) {
    if (kind.remedy != null && !isPartial) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          kind.format.replace("%s", name) + ". " + kind.remedy + ", or accept this with --partial");
    }
    names.computeIfAbsent(kind, _ -> new TreeSet<>()).add(name);
  }

  /** Notes a document that cannot be imported, because it was erased or evicted. Returns if so. */
  boolean noteForgotten(
      Transaction transaction, CollectionVersion collection, @Nullable DocId docId) {
    if (docId == null) {
      return false;
    }
    DocumentMarkers markers = transaction.markers().of(collection.collectionId(), docId);
    Eviction eviction = markers.eviction();
    boolean isEvicted = eviction != null && !eviction.heads().isEmpty() && !eviction.isReturning();
    boolean isErased = markers.isErased();
    if (isErased || isEvicted) {
      add(isErased ? Kind.ERASED : Kind.STAYS_EVICTED, collection.name());
    }
    return isErased || isEvicted;
  }

  /** Notes the counters of a document that is imported without its history. */
  void noteCounters(CollectionVersion collection, Map<String, Value> values) {
    InitialCounters.among(collection, values)
        .keySet()
        .forEach(field -> add(Kind.COUNTERS, collection.name() + "." + field));
  }

  public List<String> messages() {
    var messages = new ArrayList<String>();
    names.forEach((kind, all) -> messages.add(kind.format.replace("%s", list(all))));
    return messages;
  }

  private static String list(SortedSet<String> all) {
    String first = String.join(", ", all.stream().limit(NAMES_MAX).toList());
    return all.size() <= NAMES_MAX ? first : first + " and " + (all.size() - NAMES_MAX) + " more";
  }

  /** Logs the messages about a file, and returns them. */
  public List<String> report(Path file) {
    List<String> messages = messages();
    messages.forEach(
        message -> LOG.atWarn().addKeyValue("Filepath", file).log("Backup: {}", message));
    return messages;
  }
}
