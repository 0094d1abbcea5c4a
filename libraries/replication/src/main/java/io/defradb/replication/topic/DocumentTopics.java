package io.defradb.replication.topic;

import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Limits the number of per-document pub/sub topics on which this node receives new commits, by
 * leaving the topics of the least recently used documents. Not thread-safe.
 */
final class DocumentTopics {
  private final CommitTopics topics;
  private final RequestHandler receiver;
  private final int documentsMax;

  /** The documents with a subscription, the one used last at the end. */
  private final Map<String, Boolean> joined = new LinkedHashMap<>(16, 0.75f, true);

  DocumentTopics(CommitTopics topics, RequestHandler receiver, int documentsMax) {
    this.topics = topics;
    this.receiver = receiver;
    this.documentsMax = documentsMax;
  }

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
