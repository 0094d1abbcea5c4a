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
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Converts the definitions of types that exist into extensions by what these types lack. */
record RepeatedTypes(Catalog catalog) {
  /** Throws INVALID_SCHEMA if a definition needs a change that is impossible. */
  SdlTypes asExtensions(SdlTypes types) {
    List<CollectionDraft> added = new ArrayList<>();
    List<CollectionDraft> extensions = new ArrayList<>(types.extensions());
    Set<String> marks = new HashSet<>(types.marks());
    for (CollectionDraft draft : types.added()) {
      CollectionVersion stored = catalog.activeByName(draft.name()).orElse(null);
      if (stored == null) {
        added.add(draft);
      } else {
        extensions.add(additions(draft, stored));
        draft.fields().stream()
            .filter(it -> it.deprecation() != null)
            .forEach(it -> marks.add(draft.name() + "." + it.name()));
      }
    }
    return new SdlTypes(added, extensions, marks);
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
            "apply the changed types with `defradb client schema apply`, or add the new fields with `schema add --extend`");
      }
    }
  }

  private CollectionDraft additions(CollectionDraft draft, CollectionVersion stored) {
    CollectionVersion.Policy policy = draft.policy();
    if ((policy != null && !policy.hasResourceOf(stored.policy()))
        || (draft.isBranchable() && !stored.isBranchable())
        || !stored.vectorEmbeddings().containsAll(draft.vectorEmbeddings())) {
      throw different(
          "policies, embeddings and @branchable cannot be added this way", draft.name());
    }
    List<CollectionDraft.Field> fields =
        draft.fields().stream()
            .filter(
                it -> isNew(it, stored) || it.defaultValue() != null || it.deprecation() != null)
            .toList();
    List<IndexRequest> indexes = draft.indexes().stream().filter(it -> isNew(it, stored)).toList();
    return new CollectionDraft(
        draft.name(),
        fields,
        indexes,
        policy == null || policy.fields().isEmpty() ? null : policy,
        draft.isMaterialized(),
        false,
        draft.isEmbeddedOnly(),
        List.of(),
        draft.identity(),
        null);
  }

  private boolean isNew(CollectionDraft.Field field, CollectionVersion stored) {
    CollectionField existing = stored.field(field.name()).orElse(null);
    if (existing != null
        && (!hasKind(stored, existing, field.kind())
            || field.crdt().isCounter() != existing.crdt().isCounter()
            || (field.sizeRequired() > 0 && field.sizeRequired() != existing.sizeRequired()))) {
      throw different(
              "a field cannot change its kind, @crdt or size", stored.name() + "." + field.name())
          .with(
              "Remedy", "add a field with another name, copy the values, and deprecate this field");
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
