package io.defradb.lake;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Writes records to a collection's folder with the Parquet writer's own classes. */
public final class TestFolder {
  private TestFolder() {}

  public static void append(Path collection, List<ConsumerRecord<byte[], byte[]>> records)
      throws IOException, SQLException {
    try (Connection duck = Lake.memory();
        var changelog =
            new Changelog(collection.resolve(Lake.PARTITION + 0), duck, new ObjectMapper())) {
      var columns = new FieldColumns("User", List.of(), changelog.typesInFiles(), Set.of());
      for (ConsumerRecord<byte[], byte[]> record : records) {
        changelog.add(record.offset(), changelog.parse(record.offset(), record, columns));
      }
      changelog.finish();
    }
  }
}
