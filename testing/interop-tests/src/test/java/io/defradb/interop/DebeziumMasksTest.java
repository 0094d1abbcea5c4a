package io.defradb.interop;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.debezium.relational.Column;
import io.debezium.relational.mapping.MaskStrings;
import io.debezium.relational.mapping.MaskStrings.HashingByteArrayStrategy;
import io.defradb.connect.source.DefraSourceConnector;
import java.nio.file.Path;
import java.sql.Types;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.Struct;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Masks the fields of a real node, and compares hashes with those of Debezium. */
@Tag("slow")
class DebeziumMasksTest {
  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({"'', V1", "v2., V2"})
  void givenTheSameSalt_thenTheHashIsThatOfDebezium(
      String version, HashingByteArrayStrategy strategy) throws Exception {
    Column text = Column.editor().name("name").jdbcType(Types.VARCHAR).create();
    Object expected =
        new MaskStrings("s.a.l.t".getBytes(UTF_8), "SHA-256", strategy)
            .create(text)
            .convert("Ann Lee");
    String setting = "column.mask.hash." + version + "SHA-256.with.salt.s.a.l.t";

    try (var topic =
        new ChangeTopic(folder, Map.of(setting, "User.name", "output.format", "document"))) {
      topic.mutate("create_User(input: {name: \"Ann Lee\"}) { _docID }");

      assertThat(((Struct) topic.take(1).get(0).value()).get("name")).isEqualTo(expected);
    }
  }

  @Test
  void givenMasksOfSeveralTypes_thenBothImagesHaveTextsAndNullsStay() throws Exception {
    var masks =
        Map.of(
            "column.mask.with.3.chars", "age, born, isHere", "column.truncate.to.2.chars", "name");
    try (var topic = new ChangeTopic(folder, masks)) {
      topic.mutate(
          "create_User(input: {name: \"a😀c\", age: 31, born: \"1990-01-02T03:04:05Z\"}) { _docID }");
      topic.mutate("update_User(input: {name: \"b\", height: 1.8}) { _docID }");

      var update = (Struct) topic.take(2).get(1).value();

      assertThat(update.get("before")).hasToString("Struct{age=***,born=***,name=a😀}");
      assertThat(update.get("after")).hasToString("Struct{age=***,born=***,height=1.8,name=b}");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          column.mask.with.3.chars=nmae | none of the collections has
          column.mask.with.x.chars=name | column.mask.with.N.chars
          column.mask.hash.v2.SHA-256=name | needs a salt
          column.mask.hash.v2.SHA-7.with.salt.a=name | names no digest
          column.truncate.to.3.chars=age | not a String
          column.mask.with.3.chars=name column.truncate.to.3.chars=User.name | also names
          column.mask.with.3.chars=name output.format=commit | blocks of a commit
          column.mask.with.3.chars=name message.key.columns=User:name | not unique
          message.key.columns=User:name field.exclude.list=name | not sent
          message.key.columns=User:id | is not a field
          message.key.columns=Users:name | no such collection
          message.key.columns=name | must name distinct fields
          message.key.columns=User:name defradb.shards=2 | defradb.shards=1
          snapshot.since.timestamp=2026-01-31T12:00:00Z | snapshot.mode=since
          snapshot.mode=since snapshot.since.timestamp=2026-01-31 | with its offset
          snapshot.filter={"User":{"nmae":{"_eq":1}}} | rejected by the node
          snapshot.mode=when_needed snapshot.filter={} | repeated snapshot
          """)
  void givenSettingsThatWouldLeakOrLoseData_thenTheValidationNamesTheCause(
      String settings, String cause) throws Exception {
    try (var topic = new ChangeTopic(folder)) {
      Map<String, String> given =
          new HashMap<>(Map.of("defradb.url", topic.url(), "topic.prefix", "p"));
      List.of(settings.split(" ", -1))
          .forEach(it -> given.put(it.split("=", 2)[0], it.split("=", 2)[1]));

      assertThat(
              new DefraSourceConnector()
                  .validate(given).configValues().stream()
                      .flatMap(value -> value.errorMessages().stream()))
          .anyMatch(message -> message.contains(cause));
    }
  }
}
