package io.defradb.replication.protocol.topic;

import io.defradb.db.Catalog;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.local.LocalState;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.db.log.Origin;
import io.defradb.document.DocId;
import io.defradb.document.DocIds;
import io.defradb.replication.Subscriptions;
import io.defradb.replication.protocol.topic.RequestReplyTopics.RequestHandler;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Manages this node's persistent subscriptions to collections and documents, and joins the pub/sub
 * topics on which peers announce their commits. While the node runs, it is subscribed to a topic
 * for each collection, and for each of the documents used last. The head exchange fetches the
 * changes of the others. Commits received on a topic are passed to {@code receiver}. Thread-safe.
 */
public final class SubscribedTopics {
  /** Maximum number of log entries that are searched for documents in use. */
  private static final long ENTRIES_MAX = 10_000;

  private final Database database;
  private final CommitTopics topics;
  private final RequestHandler receiver;
  private final int documentsMax;
  private final boolean isAutomatic;

  /** Guards itself and the stored subscriptions of documents, so that they agree. */
  private final DocumentTopics documentTopics = new DocumentTopics();

  /** The last log entry that was searched. Guarded by {@link #documentTopics}. */
  private long position;

  /**
   * Creates the manager.
   *
   * @param receiver handles the commits announced on subscribed topics
   * @param documentsMax maximum number of documents with a topic
   * @param isAutomatic whether documents that change have a topic without being subscribed, unless
   *     their collection has a policy or is subscribed as a whole
   */
  public SubscribedTopics(
      Database database,
      CommitTopics topics,
      RequestHandler receiver,
      int documentsMax,
      boolean isAutomatic) {
    this.database = database;
    this.topics = topics;
    this.receiver = receiver;
    this.documentsMax = documentsMax;
    this.isAutomatic = isAutomatic;
  }

  /** Restores the stored subscriptions after a start. */
  public void rejoin() {
    try (Transaction transaction = database.begin(true)) {
      TopicStore.COLLECTIONS
          .list(transaction.local())
          .forEach(topic -> topics.join(topic, receiver));
    }
    updateDocuments();
  }

  /**
   * Subscribes to the topics of documents that have changed lately, instead of those unchanged for
   * longest. Call it periodically. Reads the store.
   */
  public void updateDocuments() {
    synchronized (documentTopics) {
      try (Transaction transaction = database.begin(true)) {
        List<String> joined = documentTopics.joined();
        boolean areAllJoined = TopicStore.DOCUMENTS.count(transaction.local()) == joined.size();
        if (isAutomatic || !areAllJoined) {
          List<String> used = new ArrayList<>();
          if (joined.size() < documentsMax) {
            used.addAll(TopicStore.DOCUMENTS.list(transaction.local(), "", documentsMax));
          }
          used.addAll(joined);
          used.addAll(changedDocuments(transaction));
          documentTopics.use(used);
        }
        position = transaction.log().newestSeq();
      }
    }
  }

  /** Returns the documents to subscribe to that have changed since the last call, in order. */
  private List<String> changedDocuments(Transaction transaction) {
    List<String> changed = new ArrayList<>();
    LogReader log = transaction.log();
    try (LogReader.Entries entries = log.after(Math.max(position, log.newestSeq() - ENTRIES_MAX))) {
      for (LogEntry entry = entries.next(); entry != null; entry = entries.next()) {
        DocId docId = entry.docId();
        if (docId != null
            && (TopicStore.DOCUMENTS.contains(transaction.local(), docId.text())
                || isAutomatic && needsTopic(transaction, entry))) {
          changed.add(docId.text());
        }
      }
    }
    return changed;
  }

  /** Returns whether a changed document is subscribed automatically. */
  private static boolean needsTopic(Transaction transaction, LogEntry entry) {
    return transaction
        .catalog()
        .byVersionId(entry.schemaVersionId())
        .filter(collection -> collection.policy() == null)
        .map(CollectionVersion::collectionId)
        .filter(id -> !TopicStore.COLLECTIONS.contains(transaction.local(), id))
        .isPresent();
  }

  /**
   * Returns the subscriptions by collection name. The topic is the collection's ID, which schema
   * patches do not change.
   */
  public Subscriptions collections() {
    return new Stored(
        TopicStore.COLLECTIONS,
        (catalog, name) -> catalog.requireByName(name).collectionId(),
        SubscribedTopics::name) {
      @Override
      public void add(List<String> names) {
        change(names, TopicStore.COLLECTIONS::put).forEach(topic -> topics.join(topic, receiver));
      }

      @Override
      public void addNewOnly(List<String> names) {
        change(names, TopicStore.COLLECTIONS::putNewOnly)
            .forEach(topic -> topics.join(topic, receiver));
      }

      @Override
      public void remove(List<String> names) {
        change(names, TopicStore.COLLECTIONS::remove).forEach(topics::leave);
      }
    };
  }

  /** Returns the IDs of the subscribed collections whose missed changes are fetched. */
  public static Set<String> collectionIds(Transaction transaction) {
    LocalState local = transaction.local();
    return TopicStore.COLLECTIONS.list(local).stream()
        .filter(id -> !TopicStore.COLLECTIONS.isNewOnly(local, id))
        .collect(Collectors.toUnmodifiableSet());
  }

  /** Returns the names of the topics to which this node subscribes now. Reads the store. */
  public Set<String> topicNames() {
    Set<String> names = new HashSet<>();
    try (Transaction transaction = database.begin(true)) {
      TopicStore.COLLECTIONS.list(transaction.local()).forEach(id -> names.add(topics.topic(id)));
    }
    synchronized (documentTopics) {
      documentTopics.joined().forEach(id -> names.add(topics.topic(id)));
    }
    return names;
  }

  /** Returns the documents to which this node subscribes on their own. */
  public Set<DocId> documentIds(Transaction transaction) {
    Set<DocId> documents = new HashSet<>(documentIds(transaction, null, Integer.MAX_VALUE));
    synchronized (documentTopics) {
      documentTopics.joined().forEach(docId -> documents.add(new DocId(docId)));
    }
    return documents;
  }

  /**
   * Returns at most {@code max} of the stored subscriptions to documents, sorted by their text.
   *
   * @param after the document to continue after; {@code null}: from the beginning
   */
  public static List<DocId> documentIds(Transaction transaction, @Nullable DocId after, int max) {
    return TopicStore.DOCUMENTS
        .list(transaction.local(), after == null ? "" : after.text(), max)
        .stream()
        .map(DocIds::parse)
        .toList();
  }

  /** Removes the subscriptions of deleted collections. */
  public void forget(Set<String> collectionIds) {
    try (Transaction transaction = database.begin(Origin.LOCAL)) {
      collectionIds.forEach(id -> TopicStore.COLLECTIONS.remove(transaction.local(), id));
      transaction.commit();
    }
    collectionIds.forEach(topics::leave);
  }

  /** Returns the subscriptions by docID. The documents need not exist on this node. */
  public Subscriptions documents() {
    return new Stored(
        TopicStore.DOCUMENTS, (catalog, name) -> DocIds.parse(name).text(), (catalog, id) -> id) {
      @Override
      public void add(List<String> names) {
        synchronized (documentTopics) {
          documentTopics.use(change(names, TopicStore.DOCUMENTS::put));
        }
      }

      @Override
      public void remove(List<String> names) {
        synchronized (documentTopics) {
          documentTopics.leave(change(names, TopicStore.DOCUMENTS::remove));
        }
      }
    };
  }

  /** Returns the name of a collection, or its ID if it has no active version any more. */
  private static String name(Catalog catalog, String collectionId) {
    return catalog.activeById(collectionId).map(CollectionVersion::name).orElse(collectionId);
  }

  /** The stored subscriptions of one kind. */
  private abstract class Stored implements Subscriptions {
    private final TopicStore store;
    private final BiFunction<Catalog, String, String> toId;
    private final BiFunction<Catalog, String, String> toName;

    Stored(
        TopicStore store,
        BiFunction<Catalog, String, String> toId,
        BiFunction<Catalog, String, String> toName) {
      this.store = store;
      this.toId = toId;
      this.toName = toName;
    }

    @Override
    public List<String> names() {
      try (Transaction transaction = database.begin(true)) {
        return store.list(transaction.local()).stream()
            .map(id -> toName.apply(transaction.catalog(), id))
            .toList();
      }
    }

    /** Stores a change of all named subscriptions or of none, and returns their IDs. */
    Collection<String> change(Collection<String> names, BiConsumer<LocalState, String> change) {
      try (Transaction transaction = database.begin(Origin.LOCAL)) {
        List<String> ids =
            names.stream().map(name -> toId.apply(transaction.catalog(), name)).toList();
        ids.forEach(id -> change.accept(transaction.local(), id));
        transaction.commit();
        return ids;
      }
    }
  }

  /**
   * Limits the number of per-document pub/sub topics on which this node receives new commits, by
   * leaving the topics of the least recently used documents. Not thread-safe.
   */
  private final class DocumentTopics {
    /** The documents with a subscription, the one used last at the end. */
    private final Map<String, Boolean> joined = new LinkedHashMap<>(16, 0.75f, true);

    /** Returns the documents with a subscription, the one used last at the end. */
    List<String> joined() {
      return List.copyOf(joined.keySet());
    }

    /** Subscribes to documents that were used, the last one most recently, instead of others. */
    void use(Collection<String> docIds) {
      Set<String> before = new HashSet<>(joined.keySet());
      docIds.forEach(docId -> joined.put(docId, true));
      var eldest = joined.keySet().iterator();
      for (int excess = joined.size() - documentsMax; excess > 0; excess--) {
        eldest.next();
        eldest.remove();
      }
      before.stream().filter(docId -> !joined.containsKey(docId)).forEach(topics::leave);
      joined.keySet().stream()
          .filter(docId -> !before.contains(docId))
          .forEach(docId -> topics.join(docId, receiver));
    }

    /** Ends the subscriptions of documents, if they have one. */
    void leave(Collection<String> docIds) {
      for (String docId : docIds) {
        if (joined.remove(docId) != null) {
          topics.leave(docId);
        }
      }
    }
  }
}
