package io.defradb.simulation.lake;

import io.defradb.acp.Principal;
import io.defradb.db.feed.Publication;
import io.defradb.document.DocId;
import io.defradb.simulation.feature.Evictions;
import io.defradb.simulation.feature.ProtectedDocuments;
import io.defradb.simulation.judge.Verdict;
import io.defradb.simulation.lake.Warehouse.Row;
import io.defradb.simulation.worker.Broker;
import io.defradb.simulation.worker.Topic;
import io.defradb.simulation.world.Member;
import io.defradb.simulation.world.Setup;
import io.defradb.simulation.world.Type;
import io.defradb.simulation.world.Violation;
import io.defradb.simulation.world.World;
import io.defradb.simulation.world.Write;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.util.SnapshotUtil;
import org.apache.kafka.connect.sink.SinkRecord;

/**
 * Judges the table of one collection. It knows the ledger, the incidents, and every state of the
 * hub that the source could read. It takes no row's fate from an event.
 */
final class TableJudge {
  static final String MASKED = "********";

  final String collection;
  final Topic topic;

  /** Whether the source sends only the documents of the first site. */
  boolean isFiltered;

  boolean wasCompacted;
  private final Lake lake;
  private final World world;
  private final Incidents incidents;
  private final Set<String> published = new TreeSet<>();

  private boolean isSourceWithoutOffset;

  /** Whether neither its offsets nor the hub have told a source that it had published documents. */
  private boolean wasPublicationForgotten;

  /** The hubs that have lacked a published document without having evicted it. */
  private final Map<String, Set<Member>> lackedBy = new HashMap<>();

  private final Map<String, Map<String, Object>> lastValues = new HashMap<>();
  private final Set<String> evicted = new TreeSet<>();
  private final Map<String, Row> formerRows = new HashMap<>();
  private HubView view = new HubView(Set.of(), Set.of(), Map.of());
  private Map<String, Row> rows = Map.of();
  private String readVersion = "";

  TableJudge(Lake lake, String collection, Topic topic) {
    this.lake = lake;
    this.world = lake.world;
    this.incidents = lake.incidents;
    this.collection = collection;
    this.topic = topic;
  }

  void notePublished(SinkRecord record) {
    published.add(Broker.docId(record));
    isSourceWithoutOffset = false;
  }

  void noteSourceStart() {
    isSourceWithoutOffset =
        !published.isEmpty() && lake.source.shardsWithOffsets(collection).size() < lake.shards;
  }

  /** Reads the running hub before the source does. */
  void observeHub(Member hub) {
    view = HubView.read(hub, collection);
    wasPublicationForgotten |=
        isSourceWithoutOffset && incidents.hasNodeChanged() && !knowsPublication(hub);
    lastValues.putAll(view.readable());
    lastValues.keySet().removeAll(view.deleted());
    evicted.removeAll(view.stored());
    for (String docId : published) {
      if (view.stored().contains(docId)) {
        continue;
      }
      if (evicts() && Evictions.hasEvicted(world, hub, new DocId(docId))) {
        evicted.add(docId);
      } else {
        lackedBy.computeIfAbsent(docId, any -> new HashSet<>()).add(hub);
      }
    }
  }

  private boolean knowsPublication(Member hub) {
    return hub
        .node
        .feed()
        .collections(List.of(collection), Principal.NODE)
        .get(0)
        .publications()
        .stream()
        .anyMatch(it -> !it.erasedThrough().contains(Publication.UNPUBLISHED));
  }

  /**
   * Reads the table after the sink has worked, and throws if a row has changed without a reason.
   */
  void observeTable() {
    Table table = lake.warehouse.table(collection).orElse(null);
    String version =
        table == null ? "" : table.currentSnapshot().snapshotId() + "/" + table.schema().schemaId();
    if (table == null || version.equals(readVersion)) {
      return;
    }
    readVersion = version;
    Map<String, Row> before = rows;
    rows = Warehouse.rows(table);
    rows.forEach((docId, row) -> requireNotOlder(docId, row, before.containsKey(docId)));
    formerRows.putAll(rows);
    List<String> gone = before.keySet().stream().filter(it -> !rows.containsKey(it)).toList();
    if (!gone.isEmpty()) {
      world.trace.remark("the table %s loses %s", collection, gone);
    }
    requireSweepable(
        table, gone.stream().filter(it -> !isNamed(it) && !isReplaced(it)).toList(), gone);
    if (labelForms().size() > 1) {
      throw new Violation("a column mixes two encodings", rows.toString());
    }
  }

  private void requireNotOlder(String docId, Row row, boolean hasStayed) {
    Row former = formerRows.get(docId);
    if (former != null
        && former.feed().equals(row.feed())
        && (row.seq() < former.seq()
            || (row.seq() == former.seq() && !hasStayed && !isReplaced(docId)))) {
      throw new Violation(
          "an older event replaces a newer state",
          "%s %s was %s%s, and is %s"
              .formatted(collection, docId, former, hasStayed ? "" : " before its removal", row));
    }
  }

  /** Returns whether a document was ever deleted, erased, revoked, or outside the filter. */
  private boolean isNamed(String text) {
    var docId = new DocId(text);
    return lake.stock.wasDeleted(text)
        || world.ledger.writes(docId).stream().anyMatch(it -> it.kind() == Write.Kind.DELETE)
        || world.ledger.wasErased(docId)
        || world.ledger.wasRevoked(docId)
        || (isFiltered && world.ledger.sites(docId).size() > 1);
  }

  private boolean isReplaced(String docId) {
    return incidents.replacingFeeds.stream()
        .anyMatch(it -> !it.equals(formerRows.get(docId).feed()));
  }

  private void requireSweepable(Table table, List<String> swept, List<String> gone) {
    for (String docId : swept) {
      if (!isSweepable(docId)) {
        throw new Violation(
            "a row is lost without a reason",
            collection + " " + docId + " " + formerRows.get(docId));
      }
    }
    if (2 * swept.size() > rows.size() + gone.size()
        && !incidents.confirmedSweeps.contains(collection)
        && !wereSmallSweeps(table, swept)) {
      throw new Violation("a large sweep does not ask", collection + " has lost " + swept);
    }
  }

  /** Returns whether the table's history shows that no single commit has swept most of its rows. */
  private static boolean wereSmallSweeps(Table table, List<String> swept) {
    Set<String> unexplained = new HashSet<>(swept);
    for (Snapshot snapshot : SnapshotUtil.currentAncestors(table)) {
      List<String> earlier = Warehouse.docIds(table, snapshot);
      if (2 * earlier.stream().filter(unexplained::contains).count() > earlier.size()) {
        return false;
      }
      earlier.forEach(unexplained::remove);
    }
    return unexplained.isEmpty();
  }

  /** Returns whether a complete snapshot of the hub that a row came from can have lacked it. */
  private boolean isSweepable(String docId) {
    Member origin = incidents.hubOf(formerRows.get(docId).feed());
    return canBeComplete() && lackedBy.getOrDefault(docId, Set.of()).contains(origin);
  }

  /** Returns the greatest number of rows that a complete snapshot can lack. */
  long countSweepable() {
    return rows.keySet().stream()
        .filter(it -> canBeComplete() && (isSweepable(it) || isNamed(it) || isReplaced(it)))
        .count();
  }

  private boolean canBeComplete() {
    return !isFiltered && !collection.equals(ProtectedDocuments.NOTE) && !evicts();
  }

  private boolean evicts() {
    return !isStock() && world.setup.isEvictedByHubs(world.setup.type(collection));
  }

  private boolean isStock() {
    return collection.equals(Stock.NAME);
  }

  /** Returns for the labels in the table whether they are masked. */
  Set<Boolean> labelForms() {
    return rows.values().stream()
        .flatMap(row -> Stream.ofNullable(row.values().get(Stock.LABEL)))
        .map(MASKED::equals)
        .collect(Collectors.toSet());
  }

  /** Compares the table with the settled hub. */
  void judge(Member hub, Verdict verdict) {
    Map<String, Map<String, Object>> expected = new TreeMap<>(view.readable());
    if (!topic.wasCreatedAgain()) {
      evicted.forEach(docId -> expected.put(docId, lastValues.get(docId)));
    }
    expected
        .values()
        .removeIf(
            it -> it == null || (isFiltered && !Setup.SITES.get(0).equals(it.get(Type.SITE))));
    for (Map.Entry<String, Map<String, Object>> document : expected.entrySet()) {
      Row row = rows.get(document.getKey());
      // A table never takes an erased document back, even if a restore has undone the erasure.
      if (row == null
          ? !world.ledger.wasErased(new DocId(document.getKey()))
          : !row.values().equals(inTableForm(document.getValue()))) {
        verdict.fail(
            "a table differs from the hub",
            "%s has %s %s, the table %s",
            hub,
            collection,
            document,
            row);
      }
    }
    rows.forEach((docId, row) -> {
      if (!expected.containsKey(docId) && !mayStay(hub, docId, row)) {
        verdict.fail(
            "a table has a surplus row", "%s hides or lacks %s %s %s", hub, collection, docId, row);
      }
    });
    requireErased(hub, verdict);
  }

  private Map<String, Object> inTableForm(Map<String, Object> values) {
    Map<String, Object> shown = new TreeMap<>(values);
    if (incidents.wasMaskChanged && labelForms().contains(true)) {
      shown.put(Stock.LABEL, MASKED);
    }
    return shown;
  }

  /** Returns whether the manual lets a row stay whose document the hub does not show. */
  private boolean mayStay(Member hub, String docId, Row row) {
    if (wasPublicationForgotten) { // A first snapshot has neither deletes nor markers.
      return true;
    }
    if (view.deleted().contains(docId)) {
      return false;
    }
    if (evicted.contains(docId)) { // No snapshot repeats its last change or its delete.
      return topic.wasCreatedAgain() || wasCompacted;
    }
    if (view.stored().contains(docId)) { // Another node may not know that the source could read it.
      return !isFiltered && incidents.hasNodeChanged();
    }
    boolean isOfThisFeed =
        row.feed().equals(hub.node.feed().id()) && !incidents.copiedFeeds.contains(row.feed());
    return !canBeComplete()
        || incidents.keepsUnsweptRows
        || (incidents.keepsFormerFeeds && !isOfThisFeed);
  }

  private void requireErased(Member hub, Verdict verdict) {
    List<String> erased =
        hub.journal().erased().stream().map(DocId::text).filter(published::contains).toList();
    lake.warehouse
        .table(collection)
        .filter(any -> !erased.isEmpty())
        .map(Warehouse::docIdsInFiles)
        .filter(found -> !Collections.disjoint(found, erased))
        .ifPresent(any ->
            verdict.fail("an erased value stays in a table", "%s of %s", erased, collection));
  }
}
