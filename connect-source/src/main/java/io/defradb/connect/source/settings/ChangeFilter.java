package io.defradb.connect.source.settings;

import io.defradb.connect.source.filter.CollectionFilters;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.config.AbstractConfig;

/**
 * Selects which document changes, and which of their fields, the Kafka source connector publishes.
 * Immutable.
 *
 * @param fieldsIncluded {@code field} or {@code Collection.field}; empty = all
 * @param fieldsExcluded {@code field} or {@code Collection.field}; empty = none
 * @param docIds empty = all documents
 * @param docIdsExcluded empty = none
 * @param origins any of {@code local}, {@code remote}, {@code ingest}; empty = all
 * @param skippedOps any of {@code c}, {@code u}, {@code d}
 * @param matching a JSON object of GraphQL filters by collection; empty = none
 * @param isUnchangedSkipped whether to omit updates that change none of the sent fields
 */
public record ChangeFilter(
    Set<String> fieldsIncluded,
    Set<String> fieldsExcluded,
    Set<String> docIds,
    Set<String> docIdsExcluded,
    Set<String> origins,
    Set<String> skippedOps,
    String matching,
    boolean isUnchangedSkipped) {
  private static final List<String> ORIGINS = List.of("local", "remote", "ingest");

  static ChangeFilter of(AbstractConfig config) {
    List<String> excluded = config.getList(FilterConfigKeys.ORIGINS_EXCLUDED);
    Set<String> origins =
        excluded.isEmpty()
            ? Set.of()
            : Set.copyOf(ORIGINS.stream().filter(name -> !excluded.contains(name)).toList());
    return new ChangeFilter(
        Set.copyOf(config.getList(FilterConfigKeys.FIELDS_INCLUDED)),
        Set.copyOf(config.getList(FilterConfigKeys.FIELDS_EXCLUDED)),
        Set.copyOf(config.getList(FilterConfigKeys.DOCUMENTS)),
        Set.copyOf(config.getList(FilterConfigKeys.DOCUMENTS_EXCLUDED)),
        origins,
        Set.copyOf(config.getList(FilterConfigKeys.SKIPPED_OPERATIONS)),
        config.getString(FilterConfigKeys.FILTER).strip(),
        config.getBoolean(FilterConfigKeys.SKIP_UNCHANGED));
  }

  /**
   * Returns whether a field is sent.
   *
   * @param names by which the lists may name the field
   */
  public boolean hasField(String collection, List<String> names) {
    return (fieldsIncluded.isEmpty() || isListed(fieldsIncluded, collection, names))
        && !isListed(fieldsExcluded, collection, names);
  }

  static boolean isListed(Collection<String> list, String collection, List<String> names) {
    return names.stream()
        .anyMatch(name -> list.contains(name) || list.contains(collection + "." + name));
  }

  /** Returns {@link #matching} without other collections: an empty object if it has no filter. */
  public String matchingOf(String collection) {
    return CollectionFilters.object(matching)
        .map(filters -> filters.retain(collection).toString())
        .orElse("{}");
  }

  /** Returns whether lists of DocIDs select the documents. */
  public boolean listsDocuments() {
    return !docIds.isEmpty() || !docIdsExcluded.isEmpty();
  }

  public boolean hasDocument(String docId) {
    return (docIds.isEmpty() || docIds.contains(docId)) && !docIdsExcluded.contains(docId);
  }
}
