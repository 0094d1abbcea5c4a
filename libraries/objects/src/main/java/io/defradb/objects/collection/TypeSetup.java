package io.defradb.objects.collection;

import io.defradb.document.FieldKind;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.objects.Indexed;
import io.defradb.objects.mapping.ClassMapping;
import io.defradb.objects.mapping.MappedField;
import io.defradb.objects.mapping.MappedRelation;
import io.defradb.objects.mapping.TypeText;
import io.defradb.objects.spi.DocumentStore;
import io.defradb.objects.spi.StoredType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Creates or extends the types of a class and of its related classes. A type that fits is only
 * read, so the caller needs no right to change schemas.
 */
record TypeSetup(List<ClassMapping<?>> mappings) {
  /** Returns the types after the changes. */
  List<StoredType> ensure(DocumentStore store) {
    List<Optional<StoredType>> types = describe(store);
    if (!changes(store, types).isEmpty()) {
      types =
          Transactions.transact(
              store,
              transaction -> {
                changes(transaction, describe(transaction)).forEach(Runnable::run);
                return describe(transaction);
              });
    }
    return types.stream().map(Optional::orElseThrow).toList();
  }

  private List<Optional<StoredType>> describe(DocumentStore store) {
    return mappings.stream().map(mapping -> store.describe(mapping.name())).toList();
  }

  private List<Runnable> changes(DocumentStore store, List<Optional<StoredType>> types) {
    List<Runnable> changes = new ArrayList<>();
    Set<String> texts = new TreeSet<>();
    for (int i = 0; i < mappings.size(); i++) {
      ClassMapping<?> mapping = mappings.get(i);
      types
          .get(i)
          .ifPresentOrElse(
              type -> {
                changes.addAll(indexes(store, mapping, type));
                extension(mapping, type).ifPresent(texts::add);
              },
              () -> texts.add(TypeText.type(mapping)));
    }
    if (!texts.isEmpty()) {
      changes.add(() -> add(store, String.join("\n", texts)));
    }
    return changes;
  }

  private static void add(DocumentStore store, String sdl) {
    try {
      store.addSchema(sdl);
    } catch (DefraException rejected) {
      if (String.valueOf(rejected.getMessage()).contains("schema type already exists")) {
        throw rejected.with("Remedy", "set another name with @CollectionName");
      }
      if (!String.valueOf(rejected.getMessage()).contains("duplicate field")) {
        throw rejected;
      }
      throw new DefraException(
          ErrorCode.INVALID_SCHEMA,
          "a property and its field differ in being a relation; use ToOne for the side that stores"
              + " the link and ToMany for the other side, or another name",
          rejected);
    }
  }

  private static List<Runnable> indexes(
      DocumentStore store, ClassMapping<?> mapping, StoredType type) {
    List<Runnable> changes = new ArrayList<>();
    for (MappedField field : mapping.fields()) {
      Indexed index = field.index();
      if (index != null
          && type.kinds().containsKey(field.name())
          && !(index.unique() ? type.unique() : type.indexed()).contains(field.name())) {
        changes.add(() -> addIndex(store, mapping.name(), field.name(), index.unique()));
      }
    }
    return changes;
  }

  private static void addIndex(
      DocumentStore store, String collection, String field, boolean isUnique) {
    try {
      store.createIndex(collection, field, isUnique);
    } catch (DefraException rejected) {
      throw String.valueOf(rejected.getMessage()).contains("unique index")
          ? rejected.with(
              "Remedy", "first remove the duplicates through a class without unique = true")
          : rejected;
    }
  }

  private static Optional<String> extension(ClassMapping<?> mapping, StoredType type) {
    List<MappedField> added = new ArrayList<>();
    for (MappedField field : mapping.fields()) {
      FieldKind kind = type.kinds().get(field.name());
      if (kind == null) {
        added.add(field);
      } else {
        requireFit(mapping, field, kind, type.counters().contains(field.name()));
      }
    }
    List<MappedRelation> links =
        mapping.links().stream()
            .filter(link -> type.kinds().get(link.linkField()) != FieldKind.ID)
            .toList();
    Set<String> key = mapping.ids().stream().map(MappedField::name).collect(Collectors.toSet());
    return added.isEmpty() && links.isEmpty() && (key.isEmpty() || key.equals(type.key()))
        ? Optional.empty()
        : Optional.of(TypeText.extension(mapping, added, links));
  }

  private static void requireFit(
      ClassMapping<?> mapping, MappedField field, FieldKind stored, boolean isCounter) {
    FieldKind kind = field.kind();
    boolean fits =
        kind == stored
            || kind == FieldKind.STRING && stored == FieldKind.ID
            || kind.isArray() && kind.element() == stored.element();
    if (!fits || field.isCounter() != isCounter) {
      throw new DefraException(
              ErrorCode.INVALID_SCHEMA,
              "a property does not fit its field; change its type, or store it under a new name with @JsonProperty",
              "Collection",
              mapping.name(),
              "Field",
              field.name())
          .with("Stored", describe(stored, isCounter))
          .with("Property", describe(kind, field.isCounter()));
    }
  }

  private static String describe(FieldKind kind, boolean isCounter) {
    return kind.sdl() + (isCounter ? " with @Counter" : "");
  }
}
