package io.defradb.ddl;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.RelationCompletion;
import io.defradb.schema.VersionVerifier;
import io.defradb.schema.change.DescribedVersions;
import io.defradb.v019.schema.CollectionJson;
import io.defradb.v019.schema.DefinitionJson;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Collections with all their versions, as one node gives them to another.
 *
 * @param omitted what the giving node has and the versions do not include, for users
 */
public record SchemaOffer(List<CollectionVersion> versions, List<String> omitted) {
  private static final int VERSIONS_MAX = 200_000;
  private static final String REPEATS = "RepeatedAs";

  public SchemaOffer {
    versions = List.copyOf(versions);
    omitted = List.copyOf(omitted);
    if (versions.size() > VERSIONS_MAX) {
      throw new DefraException(
          ErrorCode.TOO_LARGE,
          "too many schema versions: name fewer collections",
          "Max",
          VERSIONS_MAX);
    }
  }

  /** Parses definitions in the form of {@code GET /collections}, which may be compact. */
  public static SchemaOffer read(JsonNode definitions, List<String> omitted) {
    List<CollectionVersion> versions = new ArrayList<>();
    for (JsonNode definition : definitions) {
      versions.add(DefinitionJson.read(definition));
      for (JsonNode id : definition.path(REPEATS)) {
        versions.add(versions.getLast().repeatedAs(id.asText()));
      }
    }
    return new SchemaOffer(versions, omitted);
  }

  /** Writes the versions as {@link #read} parses them. */
  public void writeDefinitions(JsonWriter json) {
    json.beginArray();
    versions.forEach(version -> CollectionJson.writeWithSchema(json, version));
    json.endArray();
  }

  /**
   * Writes the versions in the compact form. A definition lists the IDs of the inactive versions
   * that follow it and change nothing else.
   */
  public void writeCompactDefinitions(JsonWriter json) {
    Map<String, CollectionVersion> repeats = new HashMap<>();
    Map<String, CollectionVersion> byId = new HashMap<>();
    versions.forEach(version -> byId.put(version.versionId(), version));
    for (CollectionVersion version : versions) {
      version
          .previousVersionId()
          .map(byId::get)
          .filter(
              it -> it.repeatedAs(version.versionId()).equals(version.withFieldNumbers(List.of())))
          .ifPresent(it -> repeats.putIfAbsent(it.versionId(), version));
    }
    repeats.values().forEach(it -> byId.remove(it.versionId()));
    json.beginArray();
    for (CollectionVersion version : versions) {
      if (byId.containsKey(version.versionId())) {
        CollectionJson.beginWithSchema(json, version).name(REPEATS).beginArray();
        for (var next = repeats.get(version.versionId());
            next != null;
            next = repeats.get(next.versionId())) {
          json.string(next.versionId());
        }
        json.endArray().endObject();
      }
    }
    json.endArray();
  }

  /** Leaves out the inactive predecessors of the versions that the receiver has. */
  public SchemaOffer without(Set<String> knownVersionIds) {
    Map<String, CollectionVersion> left = new LinkedHashMap<>();
    versions.forEach(version -> left.put(version.versionId(), version));
    for (CollectionVersion known :
        versions.stream().filter(it -> knownVersionIds.contains(it.versionId())).toList()) {
      for (var older = previous(known, left); older != null; older = previous(older, left)) {
        left.remove(older.versionId());
      }
    }
    // Types in a cycle of relations are verified together.
    Set<String> hashes =
        left.values().stream().map(VersionVerifier::hashOf).collect(Collectors.toSet());
    return new SchemaOffer(
        versions.stream().filter(it -> hashes.contains(VersionVerifier.hashOf(it))).toList(),
        omitted);
  }

  private static @Nullable CollectionVersion previous(
      CollectionVersion version, Map<String, CollectionVersion> byId) {
    return version.previousVersionId().map(byId::get).filter(it -> !it.isActive()).orElse(null);
  }

  /**
   * Selects collections together with their related ones. Views, lenses and embeddings are left
   * out: they can run programs and send documents to other hosts.
   *
   * @param names empty for all
   * @param isOffered restricts the collections that can be named
   * @throws DefraException COLLECTION_NOT_FOUND
   */
  public static SchemaOffer select(
      List<CollectionVersion> all, List<String> names, Predicate<CollectionVersion> isOffered) {
    Map<String, CollectionVersion> active = activeByName(all);
    Set<String> omitted = new TreeSet<>();
    List<String> wanted = new ArrayList<>();
    for (String name : names.isEmpty() ? active.keySet() : names) {
      CollectionVersion named = active.get(name);
      if (named != null && isOffered.test(named)) {
        wanted.add(named.collectionId());
      } else if (!names.isEmpty()) {
        throw new DefraException(
            ErrorCode.COLLECTION_NOT_FOUND, "the peer does not have this collection", "Name", name);
      }
    }
    List<CollectionVersion> selected = new ArrayList<>();
    for (CollectionVersion version : withRelated(all, active, wanted)) {
      if (version.isView()) {
        if (names.contains(version.name())) {
          throw new DefraException(
              ErrorCode.INVALID_ARGUMENT,
              "a view cannot be pulled: pull the collection that it reads, and add the view",
              "View",
              version.name());
        }
        omitted.add("the view " + version.name());
      } else {
        selected.add(stripped(version, omitted));
      }
    }
    return new SchemaOffer(selected, List.copyOf(omitted));
  }

  /** Returns the active version of each collection, sorted by name. */
  static Map<String, CollectionVersion> activeByName(List<CollectionVersion> versions) {
    Map<String, CollectionVersion> active = new TreeMap<>();
    versions.stream()
        .filter(it -> it.isActive() && !it.isAwaited())
        .forEach(it -> active.merge(it.name(), it, DescribedVersions::later));
    return active;
  }

  private static List<CollectionVersion> withRelated(
      List<CollectionVersion> all, Map<String, CollectionVersion> active, List<String> wanted) {
    Set<String> activeIds =
        active.values().stream().map(CollectionVersion::collectionId).collect(Collectors.toSet());
    List<CollectionVersion> usable =
        all.stream()
            .filter(
                it -> activeIds.contains(it.collectionId()) && !it.isAwaited() && !it.isLeftOver())
            .toList();
    var unvisited =
        new HashMap<>(
            usable.stream().collect(Collectors.groupingBy(CollectionVersion::collectionId)));
    var hashedTogether =
        new HashMap<>(usable.stream().collect(Collectors.groupingBy(VersionVerifier::hashOf)));
    List<CollectionVersion> found = new ArrayList<>();
    var completion = new RelationCompletion(active);
    Set<String> reached = new HashSet<>(wanted);
    var open = new ArrayDeque<>(wanted);
    while (!open.isEmpty()) {
      for (CollectionVersion version : take(unvisited, open.remove())) {
        found.add(version);
        take(hashedTogether, VersionVerifier.hashOf(version))
            .forEach(it -> open.add(it.collectionId()));
        completion
            .complete(version)
            .fields()
            .forEach(field ->
                field
                    .kind()
                    .target(version.collectionId())
                    .filter(reached::add)
                    .ifPresent(open::add));
      }
    }
    return found;
  }

  private static List<CollectionVersion> take(
      Map<String, List<CollectionVersion>> groups, String key) {
    return Objects.requireNonNullElse(groups.remove(key), List.of());
  }

  private static CollectionVersion stripped(CollectionVersion version, Set<String> omitted) {
    if (version.transformJson() != null) {
      omitted.add("the lens to version " + version.versionId() + " of " + version.name());
    }
    version
        .vectorEmbeddings()
        .forEach(it -> omitted.add("the embedding of " + version.name() + "." + it.fieldName()));
    List<CollectionVersion.Source> sources =
        version.previousVersionId().stream()
            .<CollectionVersion.Source>map(id -> new CollectionVersion.Source.Collection(id, null))
            .toList();
    return version
        .withSources(sources)
        .withSettings(version.policy(), version.isBranchable(), List.of());
  }
}
