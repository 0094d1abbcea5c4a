package io.defradb.connect.source.record;

import io.defradb.connect.source.settings.FieldMask;
import io.defradb.connect.source.settings.FieldMasks;
import io.defradb.connect.source.settings.KeyColumns;
import io.defradb.connect.source.settings.SourceSettings;
import io.defradb.document.FieldKind;
import java.util.List;
import java.util.function.BiConsumer;

/** Checks the settings for keys and masks against the fields of a collection's version. */
public final class FieldRules {
  private FieldRules() {}

  /** Passes the name and the fault of each setting that does not fit to {@code errors}. */
  public static void check(
      SourceSettings settings,
      CollectionDescription collection,
      BiConsumer<String, String> errors) {
    FieldMasks masks = settings.eventFormat().masks();
    collection.fields().forEach((field, kind) -> checkMask(masks, collection, field, kind, errors));
    for (String field : settings.eventFormat().keys().of(collection.name())) {
      FieldKind kind = collection.fields().get(field);
      FieldMask mask = collection.mask(field, masks);
      String names = "names " + collection.name() + "." + field + ", which ";
      if (kind == null || !collection.isSent(field, settings.filter())) {
        errors.accept(
            KeyColumns.KEY,
            names + "is not sent, or is not a field of version " + collection.schemaVersionId());
      } else if (kind.element() != null) {
        errors.accept(KeyColumns.KEY, names + "is a list");
      } else if (mask != null && !(mask instanceof FieldMask.Hash)) {
        errors.accept(
            KeyColumns.KEY, names + "is not unique when it is masked or truncated. Hash it");
      }
    }
  }

  private static void checkMask(
      FieldMasks masks,
      CollectionDescription collection,
      String field,
      FieldKind kind,
      BiConsumer<String, String> errors) {
    List<FieldMasks.Rule> rules = masks.of(collection.name(), collection.names(field));
    String names = "names " + collection.name() + "." + field + ", which ";
    if (rules.size() > 1) {
      errors.accept(rules.get(1).key(), names + rules.get(0) + " also names");
    } else if (!rules.isEmpty()
        && rules.get(0).mask() instanceof FieldMask.Truncation
        && kind != FieldKind.STRING
        && kind.element() != FieldKind.STRING) {
      errors.accept(rules.get(0).key(), names + "is not a String");
    }
  }
}
