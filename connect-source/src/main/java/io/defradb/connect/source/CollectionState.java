package io.defradb.connect.source;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.connect.source.offset.DerivedFeeds;
import io.defradb.connect.source.offset.Revision;
import io.defradb.connect.source.offset.SourcePartition;
import io.defradb.connect.source.offset.View;
import io.defradb.connect.source.settings.ChangeFilter;
import io.defradb.connect.source.settings.SourceSettings;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The node's description of a collection, from {@code GET /changes/info}.
 *
 * @param evicts whether it has evicted documents, or has a policy that evicts
 * @param hidesDocuments whether a snapshot can lack documents
 * @param hidesFields whether an earlier version is active, which lacks fields
 * @param view the conditions under which the connector reads it now
 * @param published the partitions, of any shard count, that this connector has published in its
 *     current topic
 * @param derivedFeeds the feed IDs under which it has published them
 */
record CollectionState(
    boolean exists,
    boolean evicts,
    boolean hidesDocuments,
    boolean hidesFields,
    Revision revision,
    View view,
    Set<SourcePartition> published,
    DerivedFeeds derivedFeeds) {
  /** The state at a node that does not describe collections. */
  static final CollectionState UNKNOWN =
      new CollectionState(
          true, false, true, false, Revision.UNKNOWN, View.UNKNOWN, Set.of(), DerivedFeeds.NONE);

  /**
   * @param hasEvicted whether an earlier response has said that the collection evicts
   */
  static CollectionState parse(
      JsonNode json, SourceSettings settings, String collection, boolean hasEvicted) {
    Set<SourcePartition> published = new HashSet<>();
    DerivedFeeds derived = DerivedFeeds.NONE;
    for (JsonNode publication : json.path("publications")) {
      if (publication.path("topic").asText().equals(settings.topic(collection))) {
        derived = derived.merge(DerivedFeeds.parse(publication.path("derivedFeeds").asText()));
        JsonNode positions = publication.path("erasedThrough");
        for (int shard = 0; shard < positions.size(); shard++) {
          if (positions.get(shard).asLong() >= 0) {
            published.add(
                new SourcePartition(
                    settings.topicPrefix(), collection, shard, positions.size(), settings.group()));
          }
        }
      }
    }
    String removals = json.path("removals").asText();
    return new CollectionState(
        json.path("exists").asBoolean(),
        hasEvicted || json.path("evicts").asBoolean(true),
        json.path("hidesDocuments").asBoolean(true),
        json.path("hidesFields").asBoolean(),
        removals.isEmpty()
            ? Revision.UNKNOWN
            : new Revision(removals, json.path("versionSwitches").asText()),
        view(settings, collection, json.path("reader").asText()),
        published,
        derived);
  }

  private static View view(SourceSettings settings, String collection, String reader) {
    ChangeFilter filter = settings.filter();
    List<String> masks =
        settings.eventFormat().masks().rules().stream()
            .map(rule -> rule + "=" + sorted(rule.fields()))
            .toList();
    return View.of(
        filter.matchingOf(collection) + sorted(filter.docIds()) + sorted(filter.docIdsExcluded()),
        reader,
        sorted(filter.fieldsIncluded()) + sorted(filter.fieldsExcluded()) + sorted(masks));
  }

  private static String sorted(Collection<String> texts) {
    return new TreeSet<>(texts).toString();
  }

  /** Returns whether the connector has published documents of a partition. */
  boolean hasPublished(SourcePartition partition) {
    return published.stream().anyMatch(partition::overlaps);
  }
}
