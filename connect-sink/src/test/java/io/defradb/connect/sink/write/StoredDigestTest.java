package io.defradb.connect.sink.write;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.Test;

/**
 * Nodes store the digest of the last record. If the sink computed another digest for the same
 * record, it would consider its own topic a foreign one. The texts were computed by version 0.1.0.
 */
class StoredDigestTest {
  @Test
  void givenARecordWithoutSchema_whenDeliveredAgain_thenItsDigestIsThatOfVersion010() {
    Map<String, Object> value = new LinkedHashMap<>();
    value.put("name", "Bob");
    value.put("age", 31L);
    value.put("none", null);
    var record =
        new SinkRecord(
            "orders",
            0,
            null,
            Map.of("id", "a"),
            null,
            value,
            41,
            1767323045000L,
            TimestampType.CREATE_TIME);
    assertThat(RecordDigest.of(record)).isEqualTo("1767323045000 3f4e2de49a4e75f29bd0349401ce2ade");
  }

  @Test
  void givenARecordWithSchema_whenDeliveredAgain_thenItsDigestIsThatOfVersion010() {
    Schema schema =
        SchemaBuilder.struct()
            .field("id", Schema.STRING_SCHEMA)
            .field("n", Schema.INT64_SCHEMA)
            .field("raw", Schema.BYTES_SCHEMA)
            .field("list", SchemaBuilder.array(Schema.INT32_SCHEMA))
            .build();
    Struct value =
        new Struct(schema)
            .put("id", "a")
            .put("n", 7L)
            .put("raw", new byte[] {1, 2})
            .put("list", List.of(1, 2));
    var record = new SinkRecord("orders", 0, null, "a", schema, value, 41);
    assertThat(RecordDigest.of(record)).isEqualTo("- ef9d6039d4f76e602cdce03344aaf841");
  }
}
