package io.defradb.schema;

import io.defradb.document.Value;
import io.defradb.schema.CollectionVersion.Policy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The user-visible metadata of one version of a document collection, as the API returns it and
 * collection patches modify it. It has less than the version itself, and a patched one may be
 * invalid.
 */
public record CollectionDescription(
    String name,
    String versionId,
    String collectionId,
    List<CollectionVersion.Source> sources,
    List<Field> fields,
    List<IndexDescription> indexes,
    @Nullable Policy policy,
    boolean isActive,
    boolean isMaterialized,
    boolean isBranchable,
    boolean isEmbeddedOnly,
    List<CollectionVersion.VectorEmbedding> vectorEmbeddings,
    DocumentIdentity identity) {
  /** The description of a version that does not exist. */
  public static final CollectionDescription NONE =
      new CollectionDescription(
          "",
          "",
          "",
          List.of(),
          List.of(),
          List.of(),
          null,
          false,
          false,
          false,
          false,
          List.of(),
          DocumentIdentity.NONE);

  /**
   * A field of a description.
   *
   * @param kind set only for relations and their keys, and not for fields that a patch added
   */
  public record Field(
      String name,
      @Nullable SchemaFieldKind kind,
      @Nullable String relationName,
      @Nullable Value defaultValue,
      int size,
      @Nullable String deprecation) {}

  public CollectionDescription {

    sources = List.copyOf(sources);
    fields = List.copyOf(fields);
    indexes = List.copyOf(indexes);
    vectorEmbeddings = List.copyOf(vectorEmbeddings);
  }

  public static CollectionDescription of(CollectionVersion version) {
    var fields = new ArrayList<Field>(version.fields().size());
    for (CollectionField field : version.fields()) {
      boolean isShown = !field.isPatched() && field.relationName() != null;
      fields.add(
          new Field(
              field.name(),
              isShown ? field.kind() : null,
              isShown ? field.relationName() : null,
              field.defaultValue(),
              field.sizeRequired(),
              field.deprecation()));
    }
    return new CollectionDescription(
        version.name(),
        version.versionId(),
        version.collectionId(),
        version.sources(),
        fields,
        version.indexes(),
        version.policy(),
        version.isActive(),
        version.isMaterialized(),
        version.isBranchable(),
        version.isEmbeddedOnly(),
        version.vectorEmbeddings(),
        version.identity());
  }

  public Optional<Field> field(String fieldName) {
    return fields.stream().filter(field -> field.name().equals(fieldName)).findFirst();
  }

  public boolean isView() {
    return sources.stream().anyMatch(CollectionVersion.Source.Query.class::isInstance);
  }
}
