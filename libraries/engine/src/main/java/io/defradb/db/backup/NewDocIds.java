package io.defradb.db.backup;

import io.defradb.cache.LruMap;
import io.defradb.db.DocumentCursor;
import io.defradb.db.DocumentReader;
import io.defradb.db.StoredDocument;
import io.defradb.db.backup.ImportedDocuments.Imported;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.schema.CollectionVersion;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Computes, during a JSON backup export, the content-derived ID that each document will get when it
 * is imported with its current values.
 *
 * <p>A DocID depends on the new DocIDs of the documents that it refers to. With a cycle of
 * references this would never end, and with long paths it takes long. So a reference is excluded
 * from the DocID if its target leads to more than {@value #TREE_MAX} documents. An import creates
 * the document without that reference and sets it afterwards, as it does for a reference of a
 * document to itself.
 *
 * <p>If several documents that others refer to would get the same DocID, only the first one gets
 * it. The DocIDs of the others also depend on their current DocIDs. Results depend only on the
 * documents, not on the order of calls.
 */
final class NewDocIds implements AutoCloseable {
  private static final int TREE_MAX = 256;
  private static final int REMEMBERED_MAX = BackupMemory.count(50_000, 256);

  /** The size of a reference tree with more than {@value #TREE_MAX} documents. */
  private static final int LARGE = Integer.MAX_VALUE;

  /**
   * The count was stopped early: the root of the tree is large, the size of the others is unknown.
   */
  private static final int UNKNOWN = -1;

  private final DocumentReader documents;
  private final Map<String, BackupFields> byCollectionId = new HashMap<>();
  private final Set<String> referredTo = new HashSet<>();

  /** The first document of all with the same values, by the DocID that these result in. */
  private final DocIdMap firsts = new DocIdMap();

  private final Map<DocId, DocId> valueIds = new LruMap<>(REMEMBERED_MAX);
  private final Map<DocId, DocId> newIds = new LruMap<>(REMEMBERED_MAX);
  private final Map<DocId, Integer> treeSizes = new LruMap<>(REMEMBERED_MAX);
  private final Set<DocId> onPath = new HashSet<>();
  private int left;

  /** An exported document, whose values are read on first use. */
  private final class Document {
    private final DocId docId;
    private final BackupFields fields;
    private @Nullable Map<String, Value> values;

    Document(DocId docId, BackupFields fields, @Nullable Map<String, Value> values) {
      this.docId = docId;
      this.fields = fields;
      this.values = values;
    }

    boolean exists() {
      return valueIds.containsKey(docId) || !values().isEmpty() || read().isPresent();
    }

    Map<String, Value> values() {
      Map<String, Value> known = values;
      if (known == null) {
        known = read().map(fields::values).orElseGet(TreeMap::new);
        values = known;
      }
      return known;
    }

    private Optional<StoredDocument> read() {
      return documents.get(fields.collection(), docId, false);
    }

    boolean isOwn(String name) {
      return values().get(name) instanceof Value.Text key && key.value().equals(docId.text());
    }
  }

  NewDocIds(DocumentReader documents, Iterable<CollectionVersion> exported) {
    this.documents = documents;
    exported.forEach(
        version -> byCollectionId.put(version.collectionId(), new BackupFields(version)));
    byCollectionId.values().forEach(fields -> referredTo.addAll(fields.keys().values()));
    referredTo.retainAll(byCollectionId.keySet());
  }

  /** Reads the documents that others refer to. Call it first. */
  void findEqual() throws IOException {
    for (String collectionId : referredTo) {
      BackupFields fields = Objects.requireNonNull(byCollectionId.get(collectionId));
      try (DocumentCursor cursor = documents.scan(fields.collection(), null, false)) {
        for (StoredDocument next = cursor.next(); next != null; next = cursor.next()) {
          DocId docId = next.docId();
          DocId valueId = valueId(new Document(docId, fields, fields.values(next)));
          firsts.add(valueId, new Imported(valueId, docId));
        }
      }
    }
  }

  /**
   * Replaces the references in {@code values} with the new DocIDs of the exported documents, and
   * returns the document's own new DocID.
   */
  DocId rewrite(DocId docId, BackupFields fields, Map<String, Value> values) throws IOException {
    if (fields.keys().isEmpty() && !isReferredTo(fields)) {
      return fields.derive(values);
    }
    var document = new Document(docId, fields, Map.copyOf(values));
    DocId own = newId(document);
    for (String name : fields.keys().keySet()) {
      Document target = target(document, name);
      if (target != null) {
        values.put(name, new Value.Text(newId(target).text()));
      } else if (document.isOwn(name)) {
        values.put(name, new Value.Text(own.text()));
      }
    }
    return own;
  }

  private boolean isReferredTo(BackupFields fields) {
    return referredTo.contains(fields.collection().collectionId());
  }

  private DocId newId(Document document) throws IOException {
    DocId known = newIds.get(document.docId);
    if (known != null) {
      return known;
    }
    Map<String, Value> content = content(document, this::newId);
    BackupFields fields = document.fields;
    DocId derived =
        isReferredTo(fields) && !isFirst(document)
            ? fields.deriveTwin(content, document.docId)
            : fields.derive(content);
    newIds.put(document.docId, derived);
    return derived;
  }

  private boolean isFirst(Document document) throws IOException {
    Imported first = firsts.find(valueId(document));
    return first == null || first.formerId().equals(document.docId);
  }

  /** Returns the DocID that results from the values alone; several documents can share it. */
  private DocId valueId(Document document) throws IOException {
    DocId known = valueIds.get(document.docId);
    if (known != null) {
      return known;
    }
    DocId derived = document.fields.derive(content(document, this::valueId));
    valueIds.put(document.docId, derived);
    return derived;
  }

  @FunctionalInterface
  private interface Naming {
    DocId name(Document document) throws IOException;
  }

  /** Returns the values from which a document's DocID is derived. */
  private Map<String, Value> content(Document document, Naming naming) throws IOException {
    Map<String, Value> content = new HashMap<>(document.values());
    for (String name : document.fields.keys().keySet()) {
      Document target = target(document, name);
      if (document.isOwn(name) || target != null && isLarge(target)) {
        content.remove(name);
      } else if (target != null) {
        content.put(name, new Value.Text(naming.name(target).text()));
      }
    }
    return content;
  }

  private boolean isLarge(Document root) {
    left = TREE_MAX;
    int size = treeSize(root);
    if (size == UNKNOWN) {
      treeSizes.put(root.docId, LARGE);
    }
    return size == UNKNOWN || size == LARGE;
  }

  /**
   * Counts the document and everything that its references lead to, once for each path. Every
   * document on a path to a cycle or to a large document is large, too.
   */
  private int treeSize(Document document) {
    Integer known = treeSizes.get(document.docId);
    if (known != null) {
      left -= known == LARGE ? 0 : known;
      return left < 0 ? UNKNOWN : known;
    }
    if (!onPath.add(document.docId)) {
      return LARGE;
    }
    left--;
    int size = left < 0 ? UNKNOWN : 1;
    for (String name : document.fields.keys().keySet()) {
      Document target = size == UNKNOWN || size == LARGE ? null : target(document, name);
      if (target != null) {
        int below = treeSize(target);
        size = below == UNKNOWN || below == LARGE ? below : size + below;
      }
    }
    onPath.remove(document.docId);
    if (size != UNKNOWN) {
      treeSizes.put(document.docId, size);
    }
    return size;
  }

  /**
   * Returns the exported document that a relation points to, or {@code null} if its key must stay
   * unchanged.
   */
  private @Nullable Document target(Document document, String name) {
    BackupFields fields = byCollectionId.get(document.fields.keys().get(name));
    if (fields == null
        || document.isOwn(name)
        || !(document.values().get(name) instanceof Value.Text key)) {
      return null;
    }
    var target = new Document(new DocId(key.value()), fields, null);
    return target.exists() ? target : null;
  }

  @Override
  public void close() throws IOException {
    firsts.close();
  }
}
