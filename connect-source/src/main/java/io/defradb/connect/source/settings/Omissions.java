package io.defradb.connect.source.settings;

import io.defradb.connect.source.filter.CollectionFilters;
import io.defradb.document.JsonText;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.config.AbstractConfig;

/**
 * Finds settings with which an offset can pass a document although Kafka lacks the document or some
 * of its values. Immutable.
 */
public final class Omissions {
  private static final String ACKS = "producer.override.acks";
  private static final String TOLERANCE = "errors.tolerance";
  private static final Set<String> LOSSLESS_TRANSFORMS =
      Set.of(
          "io.defradb.connect.source.transform.ExtractNewDocumentState",
          "org.apache.kafka.connect.transforms.InsertHeader",
          "org.apache.kafka.connect.transforms.RegexRouter",
          "org.apache.kafka.connect.transforms.TimestampRouter");

  private final ChangeFilter filter;
  private final EventFormat format;
  private final String snapshotFilters;
  private final String general;

  Omissions(Map<String, String> given, AbstractConfig config) {
    this.filter = ChangeFilter.of(config);
    this.format = EventConfigKeys.eventFormat(config);
    this.snapshotFilters = SnapshotConfigKeys.start(config).filters();
    String own = ofConnector(config, filter);
    this.general = own.isEmpty() ? ofWorker(given) : own;
  }

  /** Returns a setting that can omit data of the collection; empty if there is none. */
  public String of(String collection) {
    if (filter.fieldsExcluded().stream()
        .anyMatch(field -> !field.contains(".") || field.startsWith(collection + "."))) {
      return FilterConfigKeys.FIELDS_EXCLUDED;
    }
    List<FieldMasks.Rule> masks = format.masks().of(collection);
    if (!masks.isEmpty()) {
      return masks.get(0).toString();
    }
    if (!format.keys().of(collection).isEmpty()) { // documents can share a key
      return KeyColumns.KEY;
    }
    if (CollectionFilters.of(snapshotFilters, collection).isPresent()) {
      return SnapshotConfigKeys.FILTER;
    }
    boolean isUnfiltered =
        filter.matching().isEmpty()
            || (JsonText.parse(filter.matching()) instanceof Map<?, ?> filters
                && !filters.containsKey(collection));
    return isUnfiltered ? general : FilterConfigKeys.FILTER;
  }

  private static String ofConnector(AbstractConfig config, ChangeFilter filter) {
    for (String key :
        List.of(
            FilterConfigKeys.FIELDS_INCLUDED,
            FilterConfigKeys.DOCUMENTS,
            FilterConfigKeys.DOCUMENTS_EXCLUDED,
            FilterConfigKeys.ORIGINS_EXCLUDED)) {
      if (!config.getList(key).isEmpty()) {
        return key;
      }
    }
    if (!Collections.disjoint(filter.skippedOps(), Set.of("c", "u", "d"))) {
      return FilterConfigKeys.SKIPPED_OPERATIONS;
    }
    if (EventConfigKeys.eventFormat(config).oversize().mode() == EventFormat.Oversize.Mode.CLAIM) {
      return "event.oversize.handling.mode=claim";
    }
    LogicalTyping typing = EventConfigKeys.eventFormat(config).logicalTyping();
    if (typing != null && typing.omitsInvalidValues()) {
      return "event.converting.failure.handling.mode=warn";
    }
    // Blocks may be encrypted, and earlier commits of a document may be missing.
    return config.getString(EventConfigKeys.OUTPUT_FORMAT).equalsIgnoreCase("commit")
        ? "output.format=commit"
        : "";
  }

  private static String ofWorker(Map<String, String> given) {
    if (value(given, TOLERANCE).equalsIgnoreCase("all")) {
      return TOLERANCE + "=all";
    }
    String acks =
        Optional.ofNullable(given.get(ACKS))
            .or(() -> WorkerFile.read().map(worker -> worker.getProperty("producer.acks")))
            .orElse("all")
            .strip();
    if (!acks.equalsIgnoreCase("all") && !acks.equals("-1")) {
      return "a producer without acks=all";
    }
    for (String alias : value(given, "transforms").split(",", -1)) {
      String key = "transforms." + alias.strip();
      if (!alias.isBlank()
          && (!LOSSLESS_TRANSFORMS.contains(value(given, key + ".type"))
              || value(given, key + ".delete.tombstone.handling.mode").equalsIgnoreCase("drop"))) {
        return key;
      }
    }
    return "";
  }

  private static String value(Map<String, String> given, String key) {
    return Objects.toString(given.get(key), "").strip();
  }
}
