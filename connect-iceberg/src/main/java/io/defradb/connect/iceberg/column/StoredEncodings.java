package io.defradb.connect.iceberg.column;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.iceberg.Table;
import org.apache.iceberg.UpdateProperties;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the encoding of each column in a property of its table. The property has the column's ID in
 * its name, so a new column of the same name begins without an encoding.
 */
public final class StoredEncodings {
  private static final Logger LOG = LoggerFactory.getLogger(StoredEncodings.class);
  private static final String PREFIX = "defradb.encoding.";

  private StoredEncodings() {}

  /** Returns the encoding of a column, or null if none is stored yet. */
  static @Nullable Encoding of(Table table, NestedField column) {
    String name = table.properties().get(property(column));
    return name == null ? null : new Encoding(name);
  }

  /** Gives the columns without an encoding that of these documents, and forgets dropped columns. */
  public static void update(Table table, Schema document) {
    Map<String, String> added = new HashMap<>();
    Columns.names(document.fields(), table.schema())
        .forEach((field, name) -> {
          NestedField column = table.schema().asStruct().field(name);
          if (column != null && Conversions.of(field.schema(), column.type()) != null) {
            Encoding stored = of(table, column);
            Encoding sent = Encoding.of(document, field, column.type());
            if (stored == null) {
              warnIfInDoubt(table, field, column);
            }
            if (stored == null || sent.refines(stored)) {
              added.put(property(column), sent.name());
            }
          }
        });
    Set<String> dropped = new HashSet<>(table.properties().keySet());
    dropped.removeIf(name -> !name.startsWith(PREFIX));
    table.schema().columns().forEach(column -> dropped.remove(property(column)));
    if (!added.isEmpty() || !dropped.isEmpty()) {
      UpdateProperties update = table.updateProperties();
      added.forEach(update::set);
      dropped.forEach(update::remove);
      update.commit();
    }
  }

  /** Warns if the type of a column with rows was either chosen, or made for another encoding. */
  private static void warnIfInDoubt(Table table, Field field, NestedField column) {
    Type own = Columns.typeOf(field);
    if (table.currentSnapshot() != null && own != null && own.typeId() != column.type().typeId()) {
      LOG.warn(
          "The column {} of the table {} has the type {} and no recorded encoding, and now receives"
              + " values of type {}. If a setting of the source has changed since its rows were"
              + " written, have the source send a new snapshot",
          column.name(),
          table.name(),
          column.type(),
          own);
    }
  }

  private static String property(NestedField column) {
    return PREFIX + column.fieldId();
  }
}
