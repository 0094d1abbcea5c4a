package io.defradb.connect.source;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.connect.source.filter.CollectionFilters;
import io.defradb.connect.source.offset.DerivedFeeds;
import io.defradb.connect.source.offset.Lineage;
import io.defradb.connect.source.offset.Revision;
import io.defradb.connect.source.offset.SourcePartition;
import io.defradb.connect.source.offset.View;
import io.defradb.connect.source.settings.ChangeFilter;
import io.defradb.connect.source.settings.SourceSettings;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The node's description of a collection, from {@code GET /changes/info}.
 *
 * @param evicts whether it has evicted documents, or has a policy that evicts
 * @param hidesDocuments whether a snapshot can lack documents
 * @param hidesFields whether an earlier version is active, which lacks fields
 * @param view the conditions under which the connector reads it now
 * @param published the partitions, of any shard count, that this connector has published in its
 *     current topic. Without a filter, the partitions of other connectors in that topic count too
 * @param hasOtherPublisher whether a connector of another name has written that topic
 * @param derivedFeeds the feed IDs under which it has published them
 */
record CollectionState(
    boolean exists,
    boolean evicts,
    boolean hidesDocuments,
    boolean hidesFields,
    boolean isUniqueAmongGroups,
    Revision revision,
    View view,
    Set<SourcePartition> published,
    boolean hasOtherPublisher,
    DerivedFeeds derivedFeeds) {
  /** The state of a collection whose description has not been read. */
  static final CollectionState UNKNOWN =
      new CollectionState(
          true,
          false,
          true,
          false,
          false,
          Revision.UNKNOWN,
          View.UNKNOWN,
          Set.of(),
          false,
          DerivedFeeds.NONE);

  /**
   * @param hasEvicted whether an earlier response has said that the collection evicts
   */
  static CollectionState parse(
      JsonNode json, SourceSettings settings, String collection, boolean hasEvicted) {
    List<JsonNode> own = inTopic(json.path("publications"), settings.topic(collection));
    List<JsonNode> others = inTopic(json.path("otherPublications"), settings.topic(collection));
    List<JsonNode> all = Stream.concat(own.stream(), others.stream()).toList();
    // The deletes for the documents outside a filter would remove the rows of a second connector.
    boolean isFiltered = CollectionFilters.of(settings.filter().matching(), collection).isPresent();
    String removals = json.path("removals").asText();
    String fields = Revision.digests(json.path("fields").valueStream().map(JsonNode::asText));
    return new CollectionState(
        json.path("exists").asBoolean(),
        hasEvicted
            || json.path("evicts").asBoolean(true)
            || all.stream().anyMatch(it -> it.path("evicted").asBoolean()),
        json.path("hidesDocuments").asBoolean(true),
        json.path("hidesFields").asBoolean(),
        json.path("uniqueAmongGroups").asBoolean(),
        removals.isEmpty()
            ? Revision.UNKNOWN
            : new Revision(removals, json.path("versionSwitches").asText(), fields, false),
        view(settings, collection, json.path("reader").asText(), concerns(collection, fields)),
        partitions(isFiltered ? own : all, settings, collection),
        !others.isEmpty(),
        all.stream()
            .map(it -> DerivedFeeds.parse(it.path("derivedFeeds").asText()))
            .reduce(DerivedFeeds.NONE, DerivedFeeds::merge));
  }

  private static List<JsonNode> inTopic(JsonNode publications, String topic) {
    List<JsonNode> found = new ArrayList<>();
    publications.forEach(found::add);
    found.removeIf(publication -> !publication.path("topic").asText().equals(topic));
    return found;
  }

  private static Set<SourcePartition> partitions(
      List<JsonNode> publications, SourceSettings settings, String collection) {
    Set<SourcePartition> published = new HashSet<>();
    for (JsonNode publication : publications) {
      JsonNode positions = publication.path("erasedThrough");
      for (int shard = 0; shard < positions.size(); shard++) {
        if (positions.get(shard).asLong() >= 0) {
          published.add(
              new SourcePartition(
                  settings.topicPrefix(), collection, shard, positions.size(), settings.group()));
        }
      }
    }
    return published;
  }

  /**
   * Returns the view of an offset, without its checksum of fields if the current settings give that
   * checksum. It covers the fields that the collection had then, or in older offsets all entries.
   */
  static View withoutFormerChecksum(Lineage stored, SourceSettings settings, String collection) {
    return Stream.of(concerns(collection, stored.revision().fields()), any -> true)
            .map(isOwn -> view(settings, collection, "", isOwn).fields())
            .anyMatch(stored.view().fields()::equals)
        ? stored.view().withFieldsOf(View.UNKNOWN)
        : stored.view();
  }

  /** Returns a test whether an entry of a field list or a mask concerns a collection. */
  private static Predicate<String> concerns(String collection, String fieldDigests) {
    return entry ->
        entry.contains(".")
            ? entry.startsWith(collection + ".")
            : Revision.mayInclude(fieldDigests, entry);
  }

  private static View view(
      SourceSettings settings, String collection, String reader, Predicate<String> isOwn) {
    ChangeFilter filter = settings.filter();
    Function<Collection<String>, String> own =
        fields -> sorted(fields.stream().filter(isOwn).toList());
    List<String> masks =
        settings.eventFormat().masks().rules().stream()
            .filter(rule -> rule.fields().stream().anyMatch(isOwn))
            .map(rule -> rule + "=" + own.apply(rule.fields()))
            .toList();
    boolean hasNoField =
        !filter.fieldsIncluded().isEmpty() && filter.fieldsIncluded().stream().noneMatch(isOwn);
    return View.of(
        filter.matchingOf(collection) + sorted(filter.docIds()) + sorted(filter.docIdsExcluded()),
        reader,
        (hasNoField ? "none" : own.apply(filter.fieldsIncluded()))
            + own.apply(filter.fieldsExcluded())
            + sorted(masks)
            + sorted(filter.skippedOps())
            + sorted(filter.origins())
            + settings.topic(collection)
            + settings.omissions().addressing());
  }

  private static String sorted(Collection<String> texts) {
    return new TreeSet<>(texts).toString();
  }

  /** Returns whether the connector has published documents of a partition. */
  boolean hasPublished(SourcePartition partition) {
    return published.stream().anyMatch(partition::overlaps);
  }
}
