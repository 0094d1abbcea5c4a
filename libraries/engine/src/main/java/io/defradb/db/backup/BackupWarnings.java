package io.defradb.db.backup;

import io.defradb.acp.Principal;
import io.defradb.db.identity.InitialCounters;
import io.defradb.document.Value;
import io.defradb.logging.Loggers;
import io.defradb.schema.CollectionVersion;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.slf4j.Logger;

/**
 * Collects what an export leaves out, and what an import cannot restore. Each kind becomes one
 * message, which names the collections or fields that it concerns. Not thread-safe.
 */
public final class BackupWarnings {
  private static final Logger LOG = Loggers.get("db");
  private static final int NAMES_MAX = 20;

  /** The kinds of warnings, with their messages. */
  enum Kind {
    /** It does not say whether there are such documents, because the caller may not know that. */
    OTHER_OWNERS(
        "documents of other owners in %s are left out, unless this identity may read them. For a"
            + " complete backup, use defradb backup create"),
    RIGHTS(
        "owners and relationships of the documents in %s are left out: after an import, all belong"
            + " to the importing identity. A backup by defradb backup create keeps them"),
    SECRET_FIELDS(
        "values of %s are left out where this identity may not read them or this node lacks their keys. Readers of the file can read the other values"),
    SEALED(
        "values of %s stay encrypted and are not shown, because the file lacks their keys or this node lacks their @permission"),
    DECRYPTED(
        "encrypted documents in %s are written as plain text, and an import creates them"
            + " unencrypted. An export with --history keeps their encryption"),
    KEYS("the file holds the keys of the encrypted documents in %s: its readers can decrypt them"),
    LINKS(
        "the links %s lead into collections that are not in this file. An import gives changed"
            + " documents new DocIDs, so such links can be lost. Export related collections into"
            + " one file, or use --history"),
    LINKED(
        "changed documents get new DocIDs on import, so the links %s, which are not in this file,"
            + " can be lost. Export related collections into one file, or use --history"),
    COUNTERS(
        "the file has only the totals of the counters %s. If the importing database syncs with a"
            + " peer that has the same documents, their increments count twice. Fill it by the sync"
            + " alone, or export with the history (--history, exportHistoryTo)"),
    LINK_TARGETS("the links %s lead into collections that are not in this file: back them up, too"),
    NEW_OWNER(
        "owners and relationships were not restored: new documents in %s belong to the importing"
            + " identity, and their former owners and readers have no access"),
    NO_OWNER(
        "the import had no identity: new documents in %s have no owner, and everyone can read and"
            + " change them"),
    NO_POLICY(
        "the documents in %s were protected by a policy, but this node has none for them: everyone"
            + " can read and change them"),
    UNAPPLIED(
        "the values of %s are stored but not shown, because this node lacks these fields or defines"
            + " them differently"),
    ERASED("documents of %s are left out, because they were erased"),
    DEFINITIONS("the types in the file lack %s"),
    NOT_UNIQUE("restored documents violate a unique index of %s");

    private final String format;

    Kind(String format) {
      this.format = format;
    }
  }

  private final Map<Kind, SortedSet<String>> names = new EnumMap<>(Kind.class);

  void add(Kind kind, String name) {
    names.computeIfAbsent(kind, any -> new TreeSet<>()).add(name);
  }

  /** Notes that an import has created a document. */
  void noteCreated(CollectionVersion collection, Principal importer) {
    if (collection.policy() != null) {
      add(importer.isAnonymous() ? Kind.NO_OWNER : Kind.NEW_OWNER, collection.name());
    }
  }

  /** Notes the counters of a document that is exported or imported without its history. */
  void noteCounters(CollectionVersion collection, Map<String, Value> values) {
    InitialCounters.among(collection, values)
        .keySet()
        .forEach(field -> add(Kind.COUNTERS, collection.name() + "." + field));
  }

  /** Notes a part of the schema, such as a lens, that the types of an export lack. */
  public void noteOmittedDefinition(String what) {
    add(Kind.DEFINITIONS, what);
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
