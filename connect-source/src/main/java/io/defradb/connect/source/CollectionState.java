package io.defradb.connect.source;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.connect.source.offset.DerivedFeeds;
import io.defradb.connect.source.offset.Revision;
import io.defradb.connect.source.offset.SourcePartition;
import io.defradb.connect.source.settings.SourceSettings;
import java.util.HashSet;
import java.util.Set;

/**
 * The node's description of a collection, from {@code GET /changes/info}.
 *
 * @param evicts whether it has evicted documents, or has a policy that evicts
 * @param hidesDocuments whether a snapshot can lack documents
 * @param hidesFields whether an earlier version is active, which lacks fields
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
    Set<SourcePartition> published,
    DerivedFeeds derivedFeeds) {
  /** The state at a node that does not describe collections. */
  static final CollectionState UNKNOWN =
      new CollectionState(true, false, true, false, Revision.UNKNOWN, Set.of(), DerivedFeeds.NONE);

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
        published,
        derived);
  }

  /** Returns whether the connector has published documents of a partition. */
  boolean hasPublished(SourcePartition partition) {
    return published.stream().anyMatch(partition::overlaps);
  }
}
