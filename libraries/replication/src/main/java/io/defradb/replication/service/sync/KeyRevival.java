package io.defradb.replication.service.sync;

import io.defradb.acp.Principal;
import io.defradb.db.CommitReader;
import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.StoredDocument;
import io.defradb.db.Transaction;
import io.defradb.db.account.AccountEntry;
import io.defradb.db.account.Notice;
import io.defradb.db.account.NoticeStore;
import io.defradb.db.account.OwnCommits;
import io.defradb.db.identity.DeclaredKey;
import io.defradb.db.identity.Generations;
import io.defradb.db.identity.InitialCounters;
import io.defradb.db.identity.KeyFinder;
import io.defradb.db.log.LogEntry;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.DocumentIdentity;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Saves the objects that the application has created under a key whose earlier document another
 * node had deleted. Each becomes the key's next generation, as it would have if this database had
 * known of the deletion. An object that cannot be saved stays in the account as lost. Thread-safe.
 */
final class KeyRevival {
  private final Database database;
  private long revived;

  private record Lost(CollectionVersion collection, DocId docId) {}

  KeyRevival(Database database) {
    this.database = database;
  }

  /** Creates the objects again, and returns how many this instance has created so far. */
  synchronized long run() {
    for (Lost lost : database.read(KeyRevival::candidates)) {
      try {
        revived += ConflictRetry.OWN.run(() -> revive(lost.collection, lost.docId)) ? 1 : 0;
      } catch (DefraException refused) { // for example, the key has a document again
        if (refused.code().category().isRetryable()) {
          throw refused;
        }
      }
    }
    return revived;
  }

  private static List<Lost> candidates(Transaction transaction) {
    var store = new NoticeStore(transaction);
    List<Lost> found = new ArrayList<>();
    for (AccountEntry entry : store.entries()) {
      if (entry.reason().equals(Notice.DELETED_ID.label())) {
        transaction
            .catalog()
            .activeByName(entry.collection())
            .filter(it -> it.identity().hasKey() && Generations.areCounted(it))
            .filter(it -> it.policy() == null) // the new document would have another owner
            .ifPresent(it ->
                store
                    .named(Notice.DELETED_ID, it.name())
                    .forEach(docId -> found.add(new Lost(it, docId))));
      }
    }
    return found;
  }

  private boolean revive(CollectionVersion collection, DocId docId) {
    try (Transaction transaction = database.begin(false)) {
      CommitReader commits = transaction.commits();
      var own = new OwnCommits(commits);
      List<Cid> heads = commits.compositeHeads(docId).orElse(List.of());
      Cid head = own.ownHead(heads).orElse(null);
      if (head == null
          || transaction.documents(Principal.NODE).get(collection, docId, false).isPresent()
          || !own.isCreationUnseen(head, heads)
          || isEncrypted(commits, docId)) {
        return false;
      }
      for (StoredDocument saved :
          transaction.documents(Principal.NODE).asOf(collection, head, false, bytes -> {})) {
        createAgain(transaction, collection, head, saved);
        new NoticeStore(transaction).resolve(Notice.DELETED_ID, collection.name(), List.of(docId));
        transaction.commit();
        return true;
      }
      return false;
    }
  }

  /** Counters become increments, which count on every device. Written nulls are written again. */
  private static void createAgain(
      Transaction transaction, CollectionVersion collection, Cid head, StoredDocument saved) {
    Map<String, Value> values = values(collection, saved);
    Map<String, Value> increments = InitialCounters.among(collection, values);
    Map<String, Value> nulls = new TreeMap<>();
    CommitReader commits = transaction.commits();
    for (LogEntry entry = commits.entry(head).orElse(null);
        entry != null && !entry.heads().isEmpty();
        entry = commits.entry(entry.heads().getFirst()).orElse(null)) {
      entry.fields().stream()
          .filter(name -> collection.indexOf(name) >= 0 && !values.containsKey(name))
          .forEach(name -> nulls.put(name, Value.NULL));
    }
    StoredDocument live =
        new KeyFinder(transaction.documents(Principal.NODE), transaction.local())
            .find(collection, DeclaredKey.require(collection, values))
            .live();
    if (live != null
        && !increments.isEmpty()
        && values.keySet().stream()
            .allMatch(name ->
                collection.field(name).orElseThrow().crdt().isCounter()
                    || live.value(collection.indexOf(name)).equals(values.get(name)))) {
      transaction
          .writer(Principal.NODE)
          .forCopies()
          .update(collection, live.docId(), increments); // another device was first
      return;
    }
    DocId docId =
        transaction
            .writer(Principal.NODE)
            .forOfflineWrites()
            .create(collection, values, EncryptionChoice.NONE);
    if (!nulls.isEmpty()) {
      transaction.writer(Principal.NODE).forCopies().update(collection, docId, nulls);
    }
  }

  private static boolean isEncrypted(CommitReader commits, DocId docId) {
    return commits.heads(docId).stream()
        .flatMap(heads -> heads.fields().stream())
        .flatMap(field -> field.heads().stream())
        .flatMap(head -> commits.block(head).stream())
        .anyMatch(block -> block.encryption() != null);
  }

  private static Map<String, Value> values(CollectionVersion collection, StoredDocument document) {
    Map<String, Value> values = new LinkedHashMap<>();
    for (int i = 0; i < collection.fields().size(); i++) {
      CollectionField field = collection.fields().get(i);
      if (field.isStored()
          && !field.name().equals(DocumentIdentity.GENERATION)
          && (!document.value(i).equals(Value.NULL) || field.defaultValue() != null)) {
        values.put(field.name(), document.value(i));
      }
    }
    return values;
  }
}
