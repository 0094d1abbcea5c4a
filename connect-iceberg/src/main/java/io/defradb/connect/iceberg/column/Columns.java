package io.defradb.connect.iceberg.column;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.UpdateSchema;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.kafka.connect.data.Field;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Derives the columns of a table from the Connect schema of a collection's documents. They are the
 * DocID, the change that wrote the row, and the document's fields.
 */
public final class Columns {
  public static final String DOC_ID = "_docID";
  public static final String FEED = "__feed";
  public static final String SEQ = "__seq";
  public static final String CID = "__cid";

  /** The columns of every table, whatever its documents are. */
  public static final Schema OWN =
      new Schema(
          NestedField.required(1, DOC_ID, Types.StringType.get()),
          NestedField.required(2, FEED, Types.StringType.get()),
          NestedField.required(3, SEQ, Types.LongType.get()),
          NestedField.required(4, CID, Types.StringType.get()));

  private static final Logger LOG = LoggerFactory.getLogger(Columns.class);

  private Columns() {}

  /** Returns the columns of a new table for documents with these fields. */
  public static Schema of(List<Field> fields) {
    List<NestedField> columns = new ArrayList<>(OWN.columns());
    var lastId = new AtomicInteger(OWN.highestFieldId());
    names(fields, OWN)
        .forEach((field, name) -> {
          Type type = type(field.schema(), lastId);
          if (type != null) {
            columns.add(NestedField.optional(lastId.incrementAndGet(), name, type));
          }
        });
    return new Schema(columns);
  }

  /**
   * Returns a remedy if a missing column may exist in another case, as in a table of an engine that
   * writes names in lower case. A second column would leave the first one empty.
   */
  public static Optional<String> findMiscased(Schema table, List<Field> fields) {
    Map<String, String> wanted = new LinkedHashMap<>();
    OWN.columns().forEach(own -> wanted.put(own.name(), own.name()));
    names(fields, table).forEach((field, column) -> wanted.put(column, field.name()));
    Map<String, String> unclaimed = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    table.columns().stream()
        .map(NestedField::name)
        .filter(name -> !wanted.containsKey(name))
        .forEach(name -> unclaimed.put(name, name));
    for (Map.Entry<String, String> column : wanted.entrySet()) {
      String name = column.getValue();
      String other = unclaimed.get(name);
      if (other != null && table.asStruct().field(column.getKey()) == null) {
        return Optional.of(
            ("has the column %s, whose name differs from %s only in case. Rename it to %2$s, or"
                    + " to any other name if it has other values")
                .formatted(other, name));
      }
    }
    return Optional.empty();
  }

  /** Adds the columns that a table lacks, and widens those that are too narrow for the fields. */
  public static void evolve(Table table, List<Field> fields) {
    Schema before = table.schema();
    UpdateSchema update = table.updateSchema();
    OWN.columns().forEach(own -> evolve(update, before, own.name(), own.type()));
    names(fields, before)
        .forEach((field, name) -> {
          Type type = typeOf(field);
          if (type != null) {
            evolve(update, before, name, type);
          }
        });
    if (!update.apply().sameSchema(before)) {
      List<String> returning =
          names(fields, before).values().stream().filter(name -> wasRemoved(table, name)).toList();
      update.commit();
      if (!returning.isEmpty()) {
        LOG.warn(
            "The columns {} of the table {} were renamed or dropped, and are added again."
                + " They are null in all existing rows until the source sends a new snapshot",
            returning,
            table.name());
      }
    }
  }

  private static boolean wasRemoved(Table table, String column) {
    return table.schema().asStruct().field(column) == null
        && table.schemas().values().stream().anyMatch(it -> it.asStruct().field(column) != null);
  }

  private static void evolve(UpdateSchema update, Schema table, String name, Type wanted) {
    NestedField column = table.asStruct().field(name);
    if (column == null) {
      update.addColumn(null, name, wanted);
    } else {
      widen(update, name, column.type(), wanted);
    }
  }

  private static void widen(UpdateSchema update, String path, Type present, Type wanted) {
    if (present.isListType() && wanted.isListType()) {
      widen(
          update,
          path + ".element",
          present.asListType().elementType(),
          wanted.asListType().elementType());
    } else if (wanted.isPrimitiveType()
        && TypeUtil.isPromotionAllowed(present, wanted.asPrimitiveType())) {
      update.updateColumn(path, wanted.asPrimitiveType());
    }
  }

  /**
   * Returns the column of each field except the DocID. It has the field's name, unless that equals
   * another column's name when ignoring case, as most engines do. Then it begins with three
   * underscores. Existing columns keep their names.
   */
  public static Map<Field, String> names(List<Field> fields, Schema table) {
    Set<String> taken = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    OWN.columns().forEach(column -> taken.add(column.name()));
    Set<String> unused = new HashSet<>();
    for (NestedField column : table.columns()) {
      taken.add(column.name());
      if (OWN.findField(column.name()) == null) {
        unused.add(column.name());
      }
    }
    Map<Field, String> names = new LinkedHashMap<>();
    for (Field field : fields) {
      if (!field.name().equals(DOC_ID)) {
        String column = field.name();
        while (!unused.remove(column) && !taken.add(column)) {
          column = "___" + column;
        }
        names.put(field, column);
      }
    }
    return names;
  }

  /** Returns the type of a new column for a field, or null if the field cannot have one. */
  static @Nullable Type typeOf(Field field) {
    return type(field.schema(), new AtomicInteger());
  }

  private static @Nullable Type type(
      org.apache.kafka.connect.data.Schema field, AtomicInteger lastId) {
    if (field.type() == org.apache.kafka.connect.data.Schema.Type.ARRAY) {
      Type element = type(field.valueSchema(), lastId);
      return element == null ? null : Types.ListType.ofOptional(lastId.incrementAndGet(), element);
    }
    FieldType scalar = FieldType.of(field);
    return scalar == null ? null : scalar.type();
  }
}
