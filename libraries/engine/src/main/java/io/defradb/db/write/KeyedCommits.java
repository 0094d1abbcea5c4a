package io.defradb.db.write;

import io.defradb.crdt.Counter;
import io.defradb.db.Catalog;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.identity.InitialCounters;
import io.defradb.db.keys.StoredFields;
import io.defradb.document.Value;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Divides the creation of a document with a business key into commits. The first one has only the
 * key, because every node derives the DocID from it. The last one has the other values.
 *
 * <p>Under a declared key, equal initial values of counters count once, however many nodes create
 * the document. These are defaults and imported totals; other first counts are increments. The Go
 * node skips a counter's block only if it has the whole commit. So these values get a commit in
 * between, and the first two commits have the same bytes on every node. The signature of the last
 * commit covers them.
 *
 * @param signsKey whether the first commit is signed although the last one could cover it
 */
record KeyedCommits(
    CollectionVersion collection,
    Catalog catalog,
    WriteRandom random,
    EncryptionChoice encryption,
    boolean signsKey) {

  /**
   * Returns the commits in order.
   *
   * @param key the values from which the DocID is derived
   * @param values all other values, including defaults, without nulls
   */
  List<NewCommit> of(
      Map<String, Value> key, Map<String, Value> values, Map<String, Value> increments) {
    Map<String, Value> initial = canShare() ? InitialCounters.among(collection, values) : Map.of();
    Map<String, Value> rest =
        initial.isEmpty() && increments.isEmpty() ? values : new LinkedHashMap<>(values);
    initial.keySet().forEach(rest::remove);
    increments.forEach(
        (name, amount) -> rest.merge(name, amount, (start, more) -> sum(name, start, more)));
    NewCommit last =
        commit(
            rest,
            new CommitStyle(
                collection.versionId(),
                true,
                false,
                height -> random.counterNonce(collection.collectionId(), height)));
    if (initial.isEmpty()) {
      // The number of commits must not show whether a secret field is set.
      boolean isAlone = rest.isEmpty() && collection.fieldPolicies().isEmpty();
      // A branchable collection's own chain announces the first commit without the last.
      boolean isSigned = signsKey || isAlone || !isPlain() || collection.isBranchable();
      NewCommit first =
          commit(
              withPlaceholders(key),
              new CommitStyle(collection.versionId(), isSigned, false, height -> 0));
      return isAlone ? List.of(first) : List.of(first, last);
    }
    Set<String> names = new HashSet<>(key.keySet());
    names.addAll(initial.keySet());
    long nonce = InitialCounters.nonce(initial);
    var shared = new CommitStyle(oldestVersionWith(names), false, false, height -> nonce);
    return List.of(commit(key, shared), commit(initial, shared), last);
  }

  private boolean canShare() {
    return collection.identity().hasKey() && isPlain();
  }

  /**
   * Encrypted blocks differ between nodes, and peers authorize protected commits by their signer.
   */
  private boolean isPlain() {
    return collection.policy() == null && encryption.isNone();
  }

  /**
   * Adds a null for each field with a default, and for each encrypted field, because a chain that
   * begins unencrypted stays unencrypted. Nulls do not affect the DocID.
   */
  private Map<String, Value> withPlaceholders(Map<String, Value> key) {
    Map<String, Value> first = new LinkedHashMap<>(key);
    for (CollectionField field : collection.fields()) {
      if (field.isStored() && (field.defaultValue() != null || encryption.isWholeDocument())) {
        first.putIfAbsent(field.name(), Value.NULL);
      }
    }
    encryption.fields().forEach(name -> first.putIfAbsent(name, Value.NULL));
    return first;
  }

  /** Returns a version on which nodes agree even if some of them have added more fields. */
  String oldestVersionWith(Set<String> fields) {
    CollectionVersion oldest = collection;
    Set<String> seen = new HashSet<>(); // migrations can link versions in a circle
    while (seen.add(oldest.versionId())) {
      oldest =
          oldest
              .previousVersionId()
              .flatMap(catalog::byVersionId)
              .filter(it -> it.collectionId().equals(collection.collectionId()))
              .filter(it -> fields.stream().allMatch(name -> it.indexOf(name) >= 0))
              .orElse(oldest);
    }
    return oldest.versionId();
  }

  private Value sum(String name, Value start, Value amount) {
    CollectionField field = collection.field(name).orElseThrow();
    return Counter.add(field.crdt(), StoredFields.kind(field), start, amount);
  }

  private NewCommit commit(Map<String, Value> values, CommitStyle style) {
    return new NewCommit(FieldInput.resolve(collection, values, false), style);
  }
}
