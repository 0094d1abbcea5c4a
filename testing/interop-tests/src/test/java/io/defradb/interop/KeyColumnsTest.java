package io.defradb.interop;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads a real node with fields as the key. */
@Tag("slow")
class KeyColumnsTest {
  @TempDir Path folder;

  private static String update(String name, long age) {
    return "update_User(filter: {name: {_eq: \"%s\"}}, input: {age: %d}) { _docID }"
        .formatted(name, age);
  }

  private static Long age(Object key) {
    return ((Struct) key).getInt64("age");
  }

  @Test
  void givenAnUpdateOfTheKey_thenADeleteATombstoneAndACreateAreLinkedByDebeziumsHeaders()
      throws Exception {
    try (var topic = new ChangeTopic(folder, Map.of("message.key.columns", "Us.*:age"))) {
      topic.mutate("create_User(input: {name: \"Ann\", age: 1}) { _docID }");
      topic.mutate(update("Ann", 2));

      List<SinkRecord> records = topic.take(4);

      assertThat(records).extracting(record -> age(record.key())).containsExactly(1L, 1L, 1L, 2L);
      var delete = (Struct) records.get(1).value();
      var create = (Struct) records.get(3).value();
      assertThat(List.of(delete.get("op"), create.get("op"))).containsExactly("d", "c");
      assertThat(new Object[] {delete.get("after"), records.get(2).value(), create.get("before")})
          .containsOnlyNulls();
      assertThat(age(records.get(1).headers().lastWithName("__debezium.newkey").value()))
          .isEqualTo(2);
      assertThat(age(records.get(3).headers().lastWithName("__debezium.oldkey").value()))
          .isEqualTo(1);
      assertThat(create.getStruct("transaction").get("total_order")).isEqualTo(2L);
    }
  }

  /** Keys are unique after each transaction, and pass between documents within it. */
  @ParameterizedTest
  @ValueSource(strings = {"envelope", "document"})
  void givenRandomSwapsAndDeletes_thenTheLastRecordOfEachKeyIsItsDocument(String format)
      throws Exception {
    var random = new Random(1);
    try (var topic =
        new ChangeTopic(
            folder, Map.of("message.key.columns", "User:age", "output.format", format))) {
      Map<Long, String> names = new HashMap<>();
      Map<Long, String> compacted = new HashMap<>();
      for (int round = 0; round < 60; round++) {
        List<String> steps = new ArrayList<>();
        for (int step = 0; step < 4; step++) {
          change(
              names,
              random.nextLong(5),
              random.nextLong(5),
              "n" + round + "_" + step,
              random,
              steps);
        }
        steps.add("create_User(input: {name: \"end\", age: %d}) { _docID }".formatted(100 + round));
        names.put(100L + round, "end");
        var mutation = new StringBuilder();
        steps.forEach(
            step -> mutation.append(" m").append(mutation.length()).append(": ").append(step));
        topic.mutate(mutation.toString());

        while (!compacted.containsKey(100L + round)) {
          topic.poll().forEach(record -> compact(record, format, compacted));
        }
        assertThat(compacted).as("%s", mutation).isEqualTo(names);
      }
    }
  }

  private static void change(
      Map<Long, String> names,
      long from,
      long to,
      String fresh,
      Random random,
      List<String> steps) {
    String name = names.remove(from);
    if (name == null) {
      steps.add("create_User(input: {name: \"%s\", age: %d}) { _docID }".formatted(fresh, from));
      names.put(from, fresh);
    } else if (random.nextInt(4) == 0) {
      steps.add("delete_User(filter: {name: {_eq: \"" + name + "\"}}) { _docID }");
    } else {
      steps.add(update(name, to));
      String other = names.put(to, name);
      if (other != null) {
        steps.add(update(other, from));
        names.put(from, other);
      }
    }
  }

  private static void compact(SinkRecord record, String format, Map<Long, String> compacted) {
    var value = (Struct) record.value();
    Struct row = value == null || format.equals("document") ? value : value.getStruct("after");
    compacted.compute(
        age(record.key()), (key, former) -> row == null ? null : row.getString("name"));
  }
}
