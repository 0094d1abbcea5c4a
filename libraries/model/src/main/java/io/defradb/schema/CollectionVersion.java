package io.defradb.schema;

import io.defradb.api.PublicApi;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The complete definition of one schema version of a document collection on this node, including
 * its fields, indexes and access policy.
 *
 * @param fields {@code _docID} first, then in the order of the description
 * @param sources the version that was patched, or the query of a view
 * @param fieldNumbers numbers of the fields in stored records, by position in {@code fields}; empty
 *     if the numbers are the positions. All versions of a collection share one number per field
 *     name
 */
@PublicApi
public record CollectionVersion(
    String name,
    String versionId,
    String collectionId,
    List<Source> sources,
    List<CollectionField> fields,
    List<IndexDescription> indexes,
    @Nullable Policy policy,
    boolean isActive,
    boolean isMaterialized,
    boolean isBranchable,
    boolean isEmbeddedOnly,
    List<VectorEmbedding> vectorEmbeddings,
    Schema schema,
    List<Integer> fieldNumbers,
    DocumentIdentity identity) {

  /**
   * The resource that protects the documents.
   *
   * @param fields the policies of the fields of all versions, by field name
   */
  public record Policy(String id, String resourceName, Map<String, FieldPolicy> fields) {
    public Policy {
      fields = fields.isEmpty() ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(fields));
    }

    /** Creates a link without field policies. */
    public Policy(String id, String resourceName) {
      this(id, resourceName, Map.of());
    }

    /** Returns whether another link names the same resource of the same policy. */
    public boolean hasResourceOf(@Nullable Policy other) {
      return other != null && id.equals(other.id) && resourceName.equals(other.resourceName);
    }

    /**
     * Returns a copy with further field policies. Throws INVALID_SCHEMA if a field's would change.
     */
    public Policy withFields(Map<String, FieldPolicy> more) {
      var all = new TreeMap<>(fields);
      more.forEach((name, added) -> {
        if (!all.computeIfAbsent(name, absent -> added).equals(added)) {
          throw new DefraException(
              ErrorCode.INVALID_SCHEMA,
              "the @permission of a field cannot be changed",
              "Field",
              name);
        }
      });
      return new Policy(id, resourceName, all);
    }
  }

  /** The origin of a version. */
  public sealed interface Source {
    record Collection(String sourceCollectionId, @Nullable String transformJson) implements Source {
      /** Returns a copy with a lens. */
      public Collection withTransform(String newTransformJson) {
        return new Collection(sourceCollectionId, newTransformJson);
      }
    }

    /**
     * The source of a view.
     *
     * @param queryJson the query as JSON text, unchanged
     */
    record Query(String queryJson, @Nullable String transformJson) implements Source {}

    /** Returns the lens between the source and the version; null for none. */
    @Nullable String transformJson();
  }

  public record VectorEmbedding(
      String fieldName,
      List<String> fields,
      String provider,
      String model,
      String url,
      String template) {}

  public CollectionVersion {
    sources = List.copyOf(sources);
    fields = List.copyOf(fields);
    indexes = List.copyOf(indexes);
    vectorEmbeddings = List.copyOf(vectorEmbeddings);
    fieldNumbers = List.copyOf(fieldNumbers);
    if (!fieldNumbers.isEmpty() && fieldNumbers.size() != fields.size()) {
      throw new IllegalArgumentException("every field has a number, or none");
    }
  }

  /** Returns the number in stored records of the field at a position. */
  public int fieldNumber(int position) {
    return fieldNumbers.isEmpty() ? position : fieldNumbers.get(position);
  }

  /** Returns the position of the field with this number; -1 if this version does not have it. */
  public int indexOfNumber(int number) {
    if (!fieldNumbers.isEmpty()) {
      return fieldNumbers.indexOf(number);
    }
    return number < fields.size() ? number : -1;
  }

  /** Returns the position of a field by name; -1 if this version does not have it. */
  public int indexOf(String fieldName) {
    for (int position = 0; position < fields.size(); position++) {
      if (fields.get(position).name().equals(fieldName)) {
        return position;
      }
    }
    return -1;
  }

  public Optional<CollectionField> field(String fieldName) {
    int position = indexOf(fieldName);
    return position < 0 ? Optional.empty() : Optional.of(fields.get(position));
  }

  /**
   * Returns the kind by which a field's values are read from input and compared. It is that of the
   * schema, except for a decimal field; a relation has the kind of its key.
   */
  public FieldKind valueKind(CollectionField field) {
    if (!(field.kind() instanceof SchemaFieldKind.Scalar scalar)) {
      return FieldKind.ID;
    }
    return scalar.kind() == FieldKind.STRING && identity.decimals().contains(field.name())
        ? FieldKind.DECIMAL
        : scalar.kind();
  }

  /** Returns the policies of fields by name, also of fields that only other versions have. */
  public Map<String, FieldPolicy> fieldPolicies() {
    return policy == null ? Map.of() : policy.fields();
  }

  /** Returns whether a field needs a permission to be read. */
  public boolean isSecret(String fieldName) {
    FieldPolicy field = policy == null ? null : policy.fields().get(fieldName);
    return field != null && field.isSecret();
  }

  /** Returns the values on which a DocID may depend. */
  public Map<String, Value> withoutSecrets(Map<String, Value> values) {
    if (fieldPolicies().isEmpty()) {
      return values;
    }
    var open = new LinkedHashMap<>(values);
    open.keySet().removeIf(this::isSecret);
    return open;
  }

  /** Returns whether this is a view, or a type that is only embedded in views. */
  public boolean isView() {
    return isEmbeddedOnly || query().isPresent();
  }

  /**
   * Returns whether only the version ID is known, from a migration, because the schema has not
   * arrived yet.
   */
  public boolean isAwaited() {
    return schema.versionId().isEmpty();
  }

  /**
   * Returns whether this is a later version of a collection that was removed and added again. Only
   * the log needs it, and no document has values of its fields.
   */
  public boolean isLeftOver() {
    return !isActive && sources.isEmpty() && !versionId.equals(collectionId);
  }

  /**
   * Rejects a change of documents if this is a view.
   *
   * @throws DefraException INVALID_ARGUMENT
   */
  public void requireNoView() {
    if (isView()) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "a view cannot be written: write to the collection that it reads",
          "View",
          name);
    }
  }

  /** Returns the lens from the source to this version; null for none. */
  public @Nullable String transformJson() {
    return sources.isEmpty() ? null : sources.getFirst().transformJson();
  }

  /** Returns the query of a view; empty for a collection. */
  public Optional<Source.Query> query() {
    for (Source source : sources) {
      if (source instanceof Source.Query query) {
        return Optional.of(query);
      }
    }
    return Optional.empty();
  }

  /** Returns a copy with other fields, which get their numbers when it is stored. */
  public CollectionVersion withFields(List<CollectionField> newFields, Schema newSchema) {
    return new CollectionVersion(
        name,
        versionId,
        collectionId,
        sources,
        newFields,
        indexes,
        policy,
        isActive,
        isMaterialized,
        isBranchable,
        isEmbeddedOnly,
        vectorEmbeddings,
        newSchema,
        List.of(),
        identity);
  }

  /** Returns the inactive version that follows this one, with the ID of its new schema. */
  public CollectionVersion next(
      List<CollectionField> newFields, Schema newSchema, @Nullable String lensJson) {
    return new CollectionVersion(
        name,
        newSchema.versionId(),
        newSchema.root(),
        List.of(new Source.Collection(versionId, lensJson)),
        newFields,
        indexes,
        policy,
        false,
        isMaterialized,
        isBranchable,
        isEmbeddedOnly,
        vectorEmbeddings,
        newSchema,
        List.of(),
        identity);
  }

  /** Returns the inactive version that follows this one with the same fields, which it shares. */
  public CollectionVersion repeatedAs(String newVersionId) {
    return next(fields, new Schema(collectionId, newVersionId, name, schema.fields()), null);
  }

  /** Returns a copy with other indexes. */
  public CollectionVersion withIndexes(List<IndexDescription> newIndexes) {
    return with(sources, newIndexes, isActive, fieldNumbers, identity);
  }

  /** Returns a copy with other sources. */
  public CollectionVersion withSources(List<Source> newSources) {
    return with(newSources, indexes, isActive, fieldNumbers, identity);
  }

  /** Returns an active or inactive copy. */
  public CollectionVersion withActive(boolean isNowActive) {
    return with(sources, indexes, isNowActive, fieldNumbers, identity);
  }

  /** Returns a copy with field numbers. */
  public CollectionVersion withFieldNumbers(List<Integer> newFieldNumbers) {
    return with(sources, indexes, isActive, newFieldNumbers, identity);
  }

  /** Returns a copy with another key, and other generated and decimal fields. */
  public CollectionVersion withIdentity(DocumentIdentity newIdentity) {
    return with(sources, indexes, isActive, fieldNumbers, newIdentity);
  }

  /** Returns a copy with other settings of the node. */
  public CollectionVersion withSettings(
      @Nullable Policy newPolicy, boolean isNowBranchable, List<VectorEmbedding> embeddings) {
    return new CollectionVersion(
        name,
        versionId,
        collectionId,
        sources,
        fields,
        indexes,
        newPolicy,
        isActive,
        isMaterialized,
        isNowBranchable,
        isEmbeddedOnly,
        embeddings,
        schema,
        fieldNumbers,
        identity);
  }

  /** Returns the ID of the version that was patched to get this one. */
  public Optional<String> previousVersionId() {
    return !sources.isEmpty() && sources.getFirst() instanceof Source.Collection source
        ? Optional.of(source.sourceCollectionId())
        : Optional.empty();
  }

  /**
   * Returns this old version of a removed collection after the collection was added again. The log
   * needs its fields; its other settings are reset.
   *
   * @param root the first version as it was added again
   */
  public CollectionVersion renewedFrom(CollectionVersion root) {
    if (isAwaited()) {
      return withSources(List.of());
    }
    return new CollectionVersion(
        name,
        versionId,
        collectionId,
        List.of(),
        fields,
        root.indexes,
        policy,
        false,
        root.isMaterialized,
        root.isBranchable,
        isEmbeddedOnly,
        root.vectorEmbeddings,
        schema,
        fieldNumbers,
        root.identity);
  }

  private CollectionVersion with(
      List<Source> newSources,
      List<IndexDescription> newIndexes,
      boolean isNowActive,
      List<Integer> newFieldNumbers,
      DocumentIdentity newIdentity) {
    return new CollectionVersion(
        name,
        versionId,
        collectionId,
        newSources,
        fields,
        newIndexes,
        policy,
        isNowActive,
        isMaterialized,
        isBranchable,
        isEmbeddedOnly,
        vectorEmbeddings,
        schema,
        newFieldNumbers,
        newIdentity);
  }
}
