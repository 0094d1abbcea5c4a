package io.defradb.ddl;

import io.defradb.db.Catalog;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.sdl.SdlTypes;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.IndexDescription;
import io.defradb.schema.IndexRequest;
import io.defradb.schema.SchemaFieldKind;
import io.defradb.schema.draft.CollectionDraft;
import java.util.ArrayList;
import java.util.List;

/** Converts the definitions of types that exist into extensions by what these types lack. */
record RepeatedTypes(Catalog catalog) {
  /** Throws INVALID_SCHEMA if a definition differs in more than additions. */
  SdlTypes asExtensions(SdlTypes types) {
    List<CollectionDraft> added = new ArrayList<>();
    List<CollectionDraft> extensions = new ArrayList<>(types.extensions());
    for (CollectionDraft draft : types.added()) {
      catalog
          .activeByName(draft.name())
          .ifPresentOrElse(
              stored -> extensions.add(additions(draft, stored)), () -> added.add(draft));
    }
    return new SdlTypes(added, extensions, types.marks());
  }

  /**
   * Names the remedy for a repeated type with a key. The Go node has no keys, so its clients never
   * compare this error.
   */
  void requireNew(SdlTypes types) {
    for (CollectionDraft draft : types.added()) {
      if (draft.identity().hasKey()
          && catalog
              .activeByName(draft.name())
              .filter(
                  stored -> draft.fields().stream().anyMatch(it -> stored.indexOf(it.name()) < 0))
              .isPresent()) {
        throw new DefraException(
            ErrorCode.INVALID_SCHEMA,
            "collection already exists",
            "Name",
            draft.name(),
            "Remedy",
            "add its new fields with `defradb client schema add --extend`");
      }
    }
  }

  private CollectionDraft additions(CollectionDraft draft, CollectionVersion stored) {
    if ((draft.policy() != null && !draft.policy().equals(stored.policy()))
        || (draft.isBranchable() && !stored.isBranchable())
        || !stored.vectorEmbeddings().containsAll(draft.vectorEmbeddings())) {
      throw different(
          "policies, embeddings and @branchable cannot be added this way", draft.name());
    }
    List<CollectionDraft.Field> fields =
        draft.fields().stream().filter(it -> isNew(it, stored)).toList();
    List<IndexRequest> indexes = draft.indexes().stream().filter(it -> isNew(it, stored)).toList();
    return new CollectionDraft(
        draft.name(),
        fields,
        indexes,
        null,
        draft.isMaterialized(),
        false,
        draft.isEmbeddedOnly(),
        List.of(),
        draft.identity(),
        null);
  }

  private boolean isNew(CollectionDraft.Field field, CollectionVersion stored) {
    CollectionField existing = stored.field(field.name()).orElse(null);
    boolean isCompatible =
        existing == null
            ? field.defaultValue() == null && field.sizeRequired() == 0
            : hasKind(stored, existing, field.kind())
                && field.crdt().isCounter() == existing.crdt().isCounter()
                && (field.defaultValue() == null
                    || field.defaultValue().equals(existing.defaultValue()));
    if (!isCompatible) {
      throw different(
          existing == null
              ? "a new field cannot have @default or @constraints"
              : "a field cannot change its kind, @crdt or @default",
          stored.name() + "." + field.name());
    }
    return existing == null;
  }

  private static boolean isNew(IndexRequest index, CollectionVersion stored) {
    if (index.fields().stream().anyMatch(it -> stored.indexOf(it.name()) < 0)) {
      return true;
    }
    IndexDescription wanted =
        new IndexRequest("", index.fields(), index.isUnique()).describe(stored, 0);
    return stored.indexes().stream()
        .noneMatch(
            it -> it.fields().equals(wanted.fields()) && (it.isUnique() || !wanted.isUnique()));
  }

  /** Returns whether a stored field has the kind that a text gives it. */
  boolean hasKind(CollectionVersion host, CollectionField field, SchemaFieldKind written) {
    if (!(written instanceof SchemaFieldKind.Named named)) {
      return written.equals(field.kind());
    }
    return named.isArray() == field.kind().isArray()
        && field
            .kind()
            .target(host.collectionId())
            .flatMap(catalog::activeById)
            .filter(target -> target.name().equals(named.name()))
            .isPresent();
  }

  private static DefraException different(String reason, String place) {
    return new DefraException(
        ErrorCode.INVALID_SCHEMA,
        "the type cannot be extended to this definition: " + reason,
        "Place",
        place);
  }
}
