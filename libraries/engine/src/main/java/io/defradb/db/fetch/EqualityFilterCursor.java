package io.defradb.db.fetch;

import io.defradb.db.DocumentCursor;
import io.defradb.db.StoredDocument;
import io.defradb.document.DecimalStrings;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.IndexDescription;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Replaces a secondary index lookup with a filtered document scan when schema migrations change the
 * values that readers see. An index has only the stored values. The scan returns the documents
 * whose leading index fields equal the given values.
 */
final class EqualityFilterCursor implements DocumentCursor {
  private final DocumentCursor source;
  private final CollectionVersion collection;
  private final int[] places;
  private final List<Value> values;

  EqualityFilterCursor(
      DocumentCursor source,
      CollectionVersion collection,
      IndexDescription index,
      List<Value> values) {
    this.source = source;
    this.collection = collection;
    this.values = values;
    this.places =
        index.fields().stream()
            .limit(values.size())
            .mapToInt(field -> collection.indexOf(field.name()))
            .toArray();
  }

  @Override
  public @Nullable StoredDocument next() {
    StoredDocument document = source.next();
    while (document != null && !isEqual(document)) {
      document = source.next();
    }
    return document;
  }

  private boolean isEqual(StoredDocument document) {
    for (int i = 0; i < places.length; i++) {
      if (!indexed(places[i], document.value(places[i]))
          .equals(indexed(places[i], values.get(i)))) {
        return false;
      }
    }
    return true;
  }

  private Value indexed(int place, Value value) {
    return collection.valueKind(collection.fields().get(place)) == FieldKind.DECIMAL
        ? DecimalStrings.sortKey(value)
        : value;
  }

  @Override
  public void close() {
    source.close();
  }
}
