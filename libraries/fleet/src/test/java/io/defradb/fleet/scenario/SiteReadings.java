package io.defradb.fleet.scenario;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.log.LogEntry;
import io.defradb.document.DocId;
import io.defradb.fleet.testing.SimulatedMember;
import java.util.List;
import java.util.Map;

/** Describes a fleet with two hubs, whose devices exchange the readings of their sites. */
final class SiteReadings {
  static final String YAML =
      """
      name: plants
      hubs: [{name: hub-a}, {name: hub-b}]
      schema: "type Reading { site: String, value: Int }"
      flows: [{collection: Reading, direction: both, filter: "site = ${label.site}"}]
      """;
  static final Map<String, String> NORTH = Map.of("site", "north");
  static final Map<String, String> SOUTH = Map.of("site", "south");

  private SiteReadings() {}

  static void write(SimulatedMember node, String site, int value) {
    node.replica()
        .create(
            "Reading",
            "{\"site\":\"%s\",\"value\":%d}".formatted(site, value),
            EncryptionChoice.NONE);
  }

  static List<DocId> created(SimulatedMember node) {
    return node.replica().log(0).stream()
        .filter(entry -> entry.op() == LogEntry.Op.CREATE)
        .map(LogEntry::docId)
        .toList();
  }

  static int count(SimulatedMember node) {
    return node.replica().state().get("Reading").size();
  }
}
