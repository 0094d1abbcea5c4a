package io.defradb.schema.draft;

import io.defradb.crdt.CrdtType;
import io.defradb.document.Value;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.CollectionVersion.Policy;
import io.defradb.schema.CollectionVersion.Source.Query;
import io.defradb.schema.DocumentIdentity;
import io.defradb.schema.IndexRequest;
import io.defradb.schema.SchemaFieldKind;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A collection definition as a user wrote it in a GraphQL schema, before it is completed, hashed
 * and validated. It can also hold the additions to an existing type.
 *
 * @param fields fields with distinct names in the order written, without {@code _docID} and
 *     relation keys
 * @param policy policy that controls access to the documents; null if there is none
 * @param source query of a view; null for a collection
 */
public record CollectionDraft(
    String name,
    List<Field> fields,
    List<IndexRequest> indexes,
    @Nullable Policy policy,
    boolean isMaterialized,
    boolean isBranchable,
    boolean isEmbeddedOnly,
    List<CollectionVersion.VectorEmbedding> vectorEmbeddings,
    DocumentIdentity identity,
    @Nullable Query source) {

  public CollectionDraft {

    fields = List.copyOf(fields);
    indexes = List.copyOf(indexes);
    vectorEmbeddings = List.copyOf(vectorEmbeddings);
  }

  /**
   * A field as written.
   *
   * @param kind {@code Scalar} or {@code Named}
   * @param relationName name of a relation, as given or derived from both type names
   * @param isRelationNamed whether {@code @relation} gives the name
   * @param isMarkedPrimary whether the field has {@code @primary}
   * @param deprecation the reason of {@code @deprecated}; null if it is not deprecated
   */
  public record Field(
      String name,
      SchemaFieldKind kind,
      CrdtType crdt,
      @Nullable String relationName,
      boolean isRelationNamed,
      boolean isMarkedPrimary,
      @Nullable Value defaultValue,
      int sizeRequired,
      @Nullable String deprecation) {

    /** Returns whether this is a relation to the named type. */
    public boolean leadsTo(String typeName) {
      return kind instanceof SchemaFieldKind.Named named && named.name().equals(typeName);
    }
  }

  /** Returns whether this type marks the other side of a field of {@code host} as primary. */
  public boolean hasPrimarySideOf(String host, Field field) {
    return field.leadsTo(name)
        && fields.stream()
            .anyMatch(other ->
                other.isMarkedPrimary()
                    && other.leadsTo(host)
                    && Objects.equals(other.relationName(), field.relationName()));
  }

  /** Returns a copy with other fields. */
  public CollectionDraft withFields(List<Field> newFields) {
    return new CollectionDraft(
        name,
        newFields,
        indexes,
        policy,
        isMaterialized,
        isBranchable,
        isEmbeddedOnly,
        vectorEmbeddings,
        identity,
        source);
  }

  /** Returns a copy that is a view over {@code query}. */
  public CollectionDraft withSource(CollectionVersion.Source.Query query) {
    return new CollectionDraft(
        name,
        fields,
        indexes,
        policy,
        isMaterialized,
        isBranchable,
        isEmbeddedOnly,
        vectorEmbeddings,
        identity,
        query);
  }
}
