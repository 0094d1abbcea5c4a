package io.defradb.iceberg;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.connect.iceberg.column.Columns;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.temporal.Temporal;
import java.util.Comparator;
import java.util.List;
import java.util.stream.StreamSupport;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.IcebergGenerics;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.types.Types.NestedField;
import org.jspecify.annotations.Nullable;

/** Reads the documents of a table with Iceberg's own reader. */
final class TableDocuments {
  private static final ObjectMapper JSON = new ObjectMapper();

  private TableDocuments() {}

  /** Returns the documents by DocID, without the columns that describe their changes. */
  static List<ObjectNode> of(Table table) throws IOException {
    try (CloseableIterable<Record> rows = IcebergGenerics.read(table).build()) {
      return StreamSupport.stream(rows.spliterator(), false)
          .map(TableDocuments::document)
          .sorted(Comparator.comparing(row -> row.path(Columns.DOC_ID).asText()))
          .toList();
    }
  }

  private static ObjectNode document(Record row) {
    ObjectNode document = JSON.createObjectNode();
    for (NestedField column : row.struct().fields()) {
      if (column.name().equals(Columns.DOC_ID) || Columns.OWN.findField(column.name()) == null) {
        document.set(column.name(), JSON.valueToTree(plain(row.getField(column.name()))));
      }
    }
    return document;
  }

  private static @Nullable Object plain(@Nullable Object value) {
    return switch (value) {
      case List<?> items -> items.stream().map(TableDocuments::plain).toList();
      case BigDecimal number -> number.toPlainString();
      case Temporal time -> time.toString();
      case null, default -> value;
    };
  }
}
