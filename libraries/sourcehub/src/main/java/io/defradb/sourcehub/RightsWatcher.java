package io.defradb.sourcehub;

import io.defradb.acp.LostReaders;
import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.logging.Loggers;
import io.defradb.logging.TaskFailures;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Renews the views of all protected collections, and logs each stored document whose relationships
 * have changed on the chain, whichever node has changed them and even while this node was stopped.
 * The change feed, replicators and gossip then offer the document to its new readers, and the feed
 * reports it to those that have lost it. For one thread.
 */
final class RightsWatcher implements Runnable {
  private static final Logger LOG = Loggers.get("acp");
  private static final String TASK = "Reading the rights from SourceHub";
  private static final int DOCUMENTS_PER_TRANSACTION = 200;

  private final Chain chain;
  private final Database database;
  private final BooleanSupplier isStopped;
  private final TaskFailures failures;
  private final Map<ResourceId, Map<String, ObjectRights>> recorded = new HashMap<>();
  private final Set<ResourceId> withGroups = new HashSet<>();
  private boolean isFailing;

  RightsWatcher(Chain chain, Database database, BooleanSupplier isStopped, TaskFailures failures) {
    this.failures = failures;
    this.isStopped = isStopped;
    this.chain = chain;
    this.database = database;
  }

  @Override
  public void run() {
    failures.run(TASK, this::watchAll);
  }

  private void watchAll() {
    DefraException failure = null;
    try {
      Map<ResourceId, List<CollectionVersion>> resources = protectedCollections();
      chain.views().retain(resources.keySet());
      recorded.keySet().retainAll(resources.keySet());
      for (var resource : resources.entrySet()) {
        try {
          watch(resource.getKey(), resource.getValue());
        } catch (DefraException ofOneResource) {
          failure = ofOneResource;
        }
      }
    } catch (DefraException ofDatabase) {
      failure = ofDatabase;
    }
    report(failure);
  }

  private void report(@Nullable DefraException failure) {
    if (failure != null) {
      failures.count(TASK);
    }
    if (failure != null && !isFailing && !isStopped.getAsBoolean()) {
      LOG.atWarn()
          .addKeyValue("Error", failure.getMessage())
          .log(TASK + " failed, protected documents are closed");
    } else if (failure == null && isFailing) {
      LOG.info("SourceHub is available again");
    }
    isFailing = failure != null;
  }

  private Map<ResourceId, List<CollectionVersion>> protectedCollections() {
    Map<ResourceId, List<CollectionVersion>> resources = new HashMap<>();
    try (Transaction transaction = database.begin(true)) {
      for (CollectionVersion collection : transaction.catalog().active()) {
        CollectionVersion.Policy link = collection.policy();
        if (link != null && !collection.isView()) {
          resources.computeIfAbsent(ResourceId.of(link), _ -> new ArrayList<>()).add(collection);
        }
      }
    }
    return resources;
  }

  private void watch(ResourceId resource, List<CollectionVersion> collections) {
    ResourceView view = chain.views().newerThan(resource, System.nanoTime(), () -> {});
    Map<String, ObjectRights> known = recorded.computeIfAbsent(resource, _ -> new HashMap<>());
    known.keySet().retainAll(view.objects().keySet());
    List<Map.Entry<String, ObjectRights>> changed =
        view.objects().entrySet().stream()
            .filter(it -> !it.getValue().equals(known.get(it.getKey())))
            .toList();
    if (changed.stream().anyMatch(it -> it.getValue().dependsOnOtherObject())
        && withGroups.add(resource)) {
      LOG.atWarn()
          .addKeyValue("Resource", resource.name())
          .log(
              "Documents are shared with groups on SourceHub, whose changes the feed does not show."
                  + " Give a source connector relationships of its own");
    }
    for (int from = 0;
        from < changed.size() && !isStopped.getAsBoolean();
        from += DOCUMENTS_PER_TRANSACTION) {
      var part = changed.subList(from, Math.min(changed.size(), from + DOCUMENTS_PER_TRANSACTION));
      known.putAll(ConflictRetry.OWN.run(() -> record(resource, collections, part)));
    }
  }

  /** Logs the changed rights of stored documents, and returns the rights of those documents. */
  private Map<String, ObjectRights> record(
      ResourceId resource,
      List<CollectionVersion> collections,
      List<Map.Entry<String, ObjectRights>> objects) {
    Map<String, ObjectRights> stored = new HashMap<>();
    try (Transaction transaction = database.begin(false)) {
      var seen = new SeenRights(transaction.local(), resource);
      for (Map.Entry<String, ObjectRights> object : objects) {
        var docId = new DocId(chain.profile().docId(object.getKey()));
        ObjectRights rights = object.getValue();
        List<CollectionVersion> holders =
            collections.stream()
                .filter(it -> transaction.commits().tip(it, docId).isPresent())
                .toList();
        if (holders.isEmpty()) {
          continue;
        }
        stored.put(object.getKey(), rights);
        byte[] former = seen.digest(docId);
        if (!Arrays.equals(former, rights.digest())) {
          var lost = new LostReaders(seen.actors(docId), List.of());
          seen.put(docId, rights);
          if (former != null || rights.grants().size() > 1) {
            holders.forEach(collection -> transaction.noteAccess(collection, docId, lost));
          }
        }
      }
      transaction.commit();
    }
    return stored;
  }
}
