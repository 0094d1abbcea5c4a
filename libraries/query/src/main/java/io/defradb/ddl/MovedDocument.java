package io.defradb.ddl;

import io.defradb.crdt.Counter;
import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.db.CommitReader;
import io.defradb.db.DocumentWriter;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.StoredDocument;
import io.defradb.db.Transaction;
import io.defradb.db.identity.DeclaredKey;
import io.defradb.db.identity.InitialCounters;
import io.defradb.db.keys.StoredFields;
import io.defradb.db.log.Origin;
import io.defradb.document.DocId;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.document.ValueCbor;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.DocumentIdentity;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Copies a document into the successor of its collection, with its values, counters and encryption.
 */
record MovedDocument(Transaction snapshot, CollectionVersion old, StoredDocument document) {
  /** Creates the copy with other values for its links, and returns its DocID. */
  DocId create(DocumentWriter writer, CollectionVersion successor, Map<String, Value> links) {
    CommitReader.DocumentHeads heads = snapshot.commits().heads(document.docId()).orElseThrow();
    Map<String, Value> values = values(successor);
    for (CommitReader.FieldHeads chain : heads.fields()) {
      if (old.indexOf(chain.fieldName()) < 0) {
        throw immovable(
            "they have values of " + chain.fieldName() + ", which the active version lacks", old);
      }
      if (key(chain.heads()) != null) {
        values.putIfAbsent(chain.fieldName(), Value.NULL); // so that later values are encrypted
      }
    }
    values.putAll(links);
    Map<String, Value> initial = initialCounters(heads);
    Map<String, Value> increments = new TreeMap<>();
    try {
      if (successor.identity().hasKey()) { // initial values count once for a key, increments always
        initial.forEach((name, start) -> {
          FieldKind kind = StoredFields.kind(old.field(name).orElseThrow());
          Value total = Objects.requireNonNullElse(values.put(name, start), start);
          if (!total.equals(start)) {
            increments.put(name, Counter.incrementTo(kind, start, total));
          }
        });
      }
      DocId docId = writer.create(successor, values, encryption(heads));
      Map<String, Value> sequel = sequel(heads, values, initial);
      if (!sequel.isEmpty()) {
        writer.update(successor, docId, sequel);
      }
      if (!increments.isEmpty()) {
        writer.update(successor, docId, increments);
      }
      return docId;
    } catch (DefraException rejected) {
      if (rejected.code().category().isRetryable()) {
        throw rejected;
      }
      throw new DefraException(
          ErrorCode.INVALID_SCHEMA,
          "a document cannot be moved, change or delete it",
          Map.of("Document", document.docId()),
          rejected);
    }
  }

  /** Returns the written nulls, which change no value but have a meaning for typed collections. */
  private Map<String, Value> sequel(
      CommitReader.DocumentHeads heads, Map<String, Value> created, Map<String, Value> initial) {
    Map<String, Value> sequel = new TreeMap<>();
    for (CommitReader.FieldHeads chain : heads.fields()) {
      String name = chain.fieldName();
      if (!chain.heads().isEmpty()
          && !created.containsKey(name)
          && !initial.containsKey(name)
          && document.value(old.indexOf(name)).isNull()) {
        sequel.put(name, Value.NULL);
      }
    }
    return sequel;
  }

  static DefraException immovable(String reason, CollectionVersion collection) {
    return new DefraException(
        ErrorCode.INVALID_SCHEMA,
        "the documents cannot be moved, because "
            + reason
            + ": export them, drop the collection, pull, and import them",
        "Name",
        collection.name());
  }

  /** Returns the current values. A null is included where it prevents a default. */
  private Map<String, Value> values(CollectionVersion successor) {
    Map<String, Value> values = new LinkedHashMap<>();
    for (int i = 0; i < old.fields().size(); i++) {
      CollectionField field = old.fields().get(i);
      if (field.isStored()
          && (!document.value(i).isNull()
              || successor.field(field.name()).orElseThrow().defaultValue() != null)) {
        values.put(field.name(), document.value(i));
      }
    }
    if (DeclaredKey.includes(old, DocumentIdentity.GENERATION)) {
      values.remove(DocumentIdentity.GENERATION); // the deleted generations do not move
    }
    return values;
  }

  /**
   * Returns the value with which each written counter was created; null if it began with an
   * increment.
   */
  private Map<String, Value> initialCounters(CommitReader.DocumentHeads heads) {
    Map<String, Value> first = new TreeMap<>();
    Map<String, Long> nonces = new HashMap<>();
    for (CommitReader.FieldHeads chain : heads.fields()) {
      CollectionField field = old.field(chain.fieldName()).orElse(null);
      if (field != null && field.crdt().isCounter() && !chain.heads().isEmpty()) {
        Cid root = root(chain.heads());
        first.put(
            field.name(),
            ValueCbor.decode(StoredFields.kind(field), snapshot.merger().value(root)));
        nonces.put(field.name(), ((Delta.Counter) block(root).delta()).nonce());
      }
    }
    Map<String, Value> initial = new TreeMap<>();
    nonces.forEach((name, nonce) -> {
      Map<String, Value> together = new TreeMap<>(first);
      together.keySet().removeIf(other -> !nonce.equals(nonces.get(other)));
      boolean isInitial = nonce == 0 || nonce == InitialCounters.nonce(together);
      initial.put(name, isInitial ? first.getOrDefault(name, Value.NULL) : Value.NULL);
    });
    return initial;
  }

  /** Returns the first block of a counter that only this node has written. */
  private Cid root(List<Cid> heads) {
    for (List<Cid> level = heads; ; ) {
      Cid cid = level.getFirst();
      if (level.size() > 1
          || snapshot.commits().entry(cid).orElseThrow().origin() instanceof Origin.Remote) {
        throw immovable(
            "counters include amounts of other nodes, which would count twice if those move, too",
            old);
      }
      level = block(cid).heads();
      if (level.isEmpty()) {
        return cid;
      }
    }
  }

  private EncryptionChoice encryption(CommitReader.DocumentHeads heads) {
    Cid documentKey = key(heads.composite());
    Set<String> fields = new HashSet<>();
    for (CommitReader.FieldHeads chain : heads.fields()) {
      Cid key = key(chain.heads());
      if (key != null && !key.equals(documentKey)) {
        fields.add(chain.fieldName());
      }
    }
    return new EncryptionChoice(documentKey != null, fields);
  }

  private @Nullable Cid key(List<Cid> heads) {
    return heads.stream()
        .map(head -> block(head).encryption())
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  private Block block(Cid cid) {
    return snapshot.commits().block(cid).orElseThrow();
  }
}
