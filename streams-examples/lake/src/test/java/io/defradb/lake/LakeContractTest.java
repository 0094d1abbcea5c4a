package io.defradb.lake;

import io.defradb.connect.consumer.SweepRule;
import io.defradb.connect.consumer.testing.WriterContract;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class LakeContractTest extends WriterContract {
  @TempDir Path lake;

  @Override
  protected void run(boolean acceptsLoss) throws Exception {
    var options =
        new WriterOptions(
            1_000, Duration.ZERO, acceptsLoss, new SweepRule(50, Set.of(), ""), Set.of());
    try (Connection duck = Lake.memory();
        var writer =
            new CollectionWriter(
                TOPIC, lake.resolve("User"), log, options, duck, InstantSource.system())) {
      for (var record : recordsFrom(writer.open(List.of(0)).get(0))) {
        writer.add(record);
      }
      writer.finish();
    }
  }

  @Override
  protected List<String> names() throws Exception {
    try (Lake open = Lake.open(lake, "")) {
      return Answers.query(open, "SELECT name FROM User").stream()
          .skip(1)
          .map(row -> row.get(0))
          .toList();
    }
  }
}
