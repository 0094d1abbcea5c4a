package io.defradb.compare.table;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.compare.row.Row;
import io.defradb.compare.row.ValueHash;
import io.defradb.lake.CurrentRows;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.json.JsonConverter;

/**
 * A collection's folder of the Parquet writer, as the view of its current documents shows it.
 *
 * @param replacingFeed the ID of a feed whose documents replace all earlier ones; empty = none
 * @param converterSettings the settings of the source's JSON converter for values
 */
public record ParquetFolder(
    Path folder, String replacingFeed, Map<String, String> converterSettings) implements LakeTable {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration DEFAULT_FILE_INTERVAL = Duration.ofSeconds(60);

  @Override
  public String name() {
    return folder.toString();
  }

  @Override
  public Duration commitInterval() {
    return DEFAULT_FILE_INTERVAL;
  }

  @Override
  public String version() throws IOException {
    return CurrentRows.version(folder);
  }

  @Override
  public Reading open(List<Schema> documents) throws IOException {
    Map<String, String> settings = new HashMap<>(converterSettings);
    settings.put("schemas.enable", "false");
    var converter = new JsonConverter();
    converter.configure(settings, false);
    List<JsonNode> schemas = documents.stream().<JsonNode>map(converter::asJsonSchema).toList();
    return new FolderReading(new CurrentRows(folder, replacingFeed, schemas), converter);
  }

  private static final class FolderReading implements Reading {
    private final CurrentRows current;
    private final JsonConverter converter;
    private final ValueHash hash = new ValueHash();

    FolderReading(CurrentRows current, JsonConverter converter) {
      this.current = current;
      this.converter = converter;
    }

    @Override
    public boolean exists() {
      return current.exists();
    }

    @Override
    public String layout() {
      return current.types().toString();
    }

    @Override
    public List<String> columns() {
      return List.copyOf(current.types().keySet());
    }

    @Override
    public List<String> otherColumns() {
      return current.otherColumns();
    }

    @Override
    public void scan(Predicate<String> docIds, Consumer<Row> rows) throws IOException {
      current.scan(row -> {
        if (docIds.test(row.docId())) {
          rows.accept(
              Row.ofTable(row.docId(), row.feed(), row.seq(), row.cid(), hashCells(row.cells())));
        }
      });
    }

    @Override
    public List<long[]> hashes(List<Struct> documents) throws IOException {
      Map<Schema, List<Integer>> positionsBySchema = new IdentityHashMap<>();
      for (int i = 0; i < documents.size(); i++) {
        positionsBySchema.computeIfAbsent(documents.get(i).schema(), _ -> new ArrayList<>()).add(i);
      }
      long[][] all = new long[documents.size()][];
      for (Map.Entry<Schema, List<Integer>> positions : positionsBySchema.entrySet()) {
        Schema schema = positions.getKey();
        List<JsonNode> values = new ArrayList<>();
        for (int position : positions.getValue()) {
          values.add(JSON.readTree(converter.fromConnectData("", schema, documents.get(position))));
        }
        List<List<CurrentRows.Cell>> rows = current.cellsOf(converter.asJsonSchema(schema), values);
        for (int i = 0; i < rows.size(); i++) {
          all[positions.getValue().get(i)] = hashCells(rows.get(i));
        }
      }
      return List.of(all);
    }

    private long[] hashCells(List<CurrentRows.Cell> cells) {
      return cells.stream().mapToLong(cell -> hash.of(cell.json(), cell.isOmitted())).toArray();
    }

    @Override
    public void close() throws IOException {
      converter.close();
      current.close();
    }
  }
}
