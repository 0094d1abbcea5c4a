package io.defradb.connect.sink.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.connect.sink.mapping.CollectionNames.Target;
import io.defradb.connect.sink.settings.SinkSettings;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CollectionNamesTest {
  @ParameterizedTest
  @CsvSource({
    "'', server.db.table, server_db_table",
    "'', Order, Order",
    "'', my-orders, my_orders",
    "${topic}Copy, db.Order, db_OrderCopy",
    "Order, db.Order, Order",
    "${source.table}, db.public.x, order_items",
  })
  void givenATopic_whenItsRecordsAreNamed_thenTheCollectionHasANameThatItCanHave(
      String format, String topic, String expected) {
    assertThat(names(format).of(record(topic, "order-items")).collection()).isEqualTo(expected);
  }

  @Test
  void givenTopicsThatDifferOnlyInDots_whenTheyMeetInOneCollection_thenTheirOwnersDiffer() {
    assertThat(names("").of(record("db.a", ""))).isEqualTo(new Target("db_a", "db.a"));
    assertThat(names("").of(record("db-a", ""))).isEqualTo(new Target("db_a", "db-a"));
  }

  @Test
  void givenATopicWithTheNameOfACollection_whenAnotherWouldGoThere_thenTheirOwnersDiffer() {
    assertThat(names("").of(record("a_b", ""))).isEqualTo(new Target("a_b", "a_b"));
    assertThat(names("").of(record("a-b", ""))).isEqualTo(new Target("a_b", "a-b"));
  }

  @ParameterizedTest
  @CsvSource({
    "'', db.public.users, id, users of db.public",
    "'', db.auth.users, id, users of db.auth",
    "'', db.public.users_2026, id, users of db.public",
    "'', db.shard1.users, __dbz__physicalTableIdentifier, users",
    "'', db.edge1.users, docID, users",
    "'', eu.users, id, users",
    "User, db.auth.users, id, ''",
  })
  void givenARoutedTopic_whenItsKeysMayBeThoseOfAnotherSchema_thenItsOwnerNamesTheSchema(
      String format, String topic, String keyField, String owner) {
    SinkRecord routed =
        record(topic, "").newRecord("users", 0, null, Map.of(keyField, "k"), null, null, null);
    assertThat(names(format).of(routed).owner()).isEqualTo(owner);
  }

  private static CollectionNames names(String format) {
    Map<String, String> settings = new HashMap<>(Map.of("name", "s"));
    if (!format.isEmpty()) {
      settings.put("collection.name.format", format);
    }
    return new CollectionNames(SinkSettings.of(settings));
  }

  private static SinkRecord record(String topic, String table) {
    Map<String, Object> value = Map.of("source", Map.of("table", table));
    return new SinkRecord(topic, 0, null, null, null, value, 1);
  }
}
