package io.defradb.objects.collection;

import io.defradb.document.FieldKind;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.objects.Indexed;
import io.defradb.objects.mapping.ClassMapping;
import io.defradb.objects.mapping.MappedField;
import io.defradb.objects.mapping.TypeText;
import io.defradb.objects.spi.DocumentStore;
import io.defradb.objects.spi.StoredType;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Creates or extends the type of a class. A type that fits is only read, so the caller needs no
 * right to change schemas.
 */
record TypeSetup(ClassMapping<?> mapping) {
  /** Returns the type after the changes. */
  StoredType ensure(DocumentStore store) {
    StoredType type = store.describe(mapping.name()).orElse(null);
    if (type != null && changes(store, type).isEmpty()) {
      return type;
    }
    return Retries.transact(
        store,
        transaction -> {
          changes(transaction, transaction.describe(mapping.name()).orElse(null))
              .forEach(Runnable::run);
          return transaction.describe(mapping.name()).orElseThrow();
        });
  }

  private List<Runnable> changes(DocumentStore store, @Nullable StoredType type) {
    if (type == null) {
      return List.of(() -> store.addSchema(TypeText.type(mapping)));
    }
    List<Runnable> changes = new ArrayList<>();
    List<MappedField> added = new ArrayList<>();
    for (MappedField field : mapping.fields()) {
      FieldKind kind = type.kinds().get(field.name());
      if (kind == null) {
        added.add(field);
        continue;
      }
      requireFit(field, kind, type.counters().contains(field.name()));
      Indexed index = field.index();
      if (index != null
          && !(index.unique() ? type.unique() : type.indexed()).contains(field.name())) {
        changes.add(() -> store.createIndex(mapping.name(), field.name(), index.unique()));
      }
    }
    Set<String> key = mapping.ids().stream().map(MappedField::name).collect(Collectors.toSet());
    if (!added.isEmpty() || !key.isEmpty() && !key.equals(type.key())) {
      changes.add(() -> store.addSchema(TypeText.extension(mapping, added)));
    }
    return changes;
  }

  private void requireFit(MappedField field, FieldKind stored, boolean isCounter) {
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
