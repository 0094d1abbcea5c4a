package io.defradb.interop.operations;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.client.DefraClient;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/** Defines the collections at the node, and changes their versions. */
final class Schemas {
  private static final String POLICY =
      """
      name: books
      resources:
        book:
          permissions: {read: {expr: owner + reader}, update: {expr: owner}, delete: {expr: owner}}
          relations: {owner: {types: [actor]}, reader: {types: [actor]}}
      """;

  private final DefraClient owner;
  private final Map<Dataset, Versions> versions = new EnumMap<>(Dataset.class);
  private String policyId = "";

  /**
   * The IDs of a collection's versions. Version {@code n} has the fields up to {@code extra<n>}.
   */
  private static final class Versions {
    final List<String> ids = new ArrayList<>();
    int active;
  }

  Schemas(DefraClient owner) {
    this.owner = owner;
  }

  /** Defines all collections at an empty node. */
  void defineAll() throws InterruptedException {
    policyId = post("/acp/document/policy", POLICY).path("PolicyID").asText();
    for (Dataset dataset : Dataset.values()) {
      define(dataset);
    }
  }

  /** Defines a collection with two versions. Its table may have the columns of later ones. */
  void define(Dataset dataset) throws InterruptedException {
    versions.put(dataset, new Versions());
    String policy = "@policy(id: \"" + policyId + "\", resource: \"book\")";
    addVersion(
        dataset,
        "type %s %s { name: String level: Int visits: Int @crdt(type: pncounter) %s }"
            .formatted(
                dataset.collection,
                dataset == Dataset.BOOK ? policy : "",
                dataset == Dataset.CUSTOMER ? "photo: Blob" : ""));
    addField(dataset);
  }

  void addField(Dataset dataset) throws InterruptedException {
    Versions known = versionsOf(dataset);
    if (known.active < known.ids.size() - 1) {
      activate(known, known.ids.size() - 1);
    }
    addVersion(
        dataset,
        "extend type %s { extra%d: String }".formatted(dataset.collection, known.ids.size()));
  }

  void activateAnother(Dataset dataset, Random random) throws InterruptedException {
    Versions known = versionsOf(dataset);
    int count = known.ids.size();
    activate(known, (known.active + 1 + random.nextInt(count - 1)) % count);
  }

  /** Returns the fields that the active version has beyond the first. */
  List<String> addedFields(Dataset dataset) {
    return Stream.iterate(1, n -> n + 1)
        .limit(versionsOf(dataset).active)
        .map(n -> "extra" + n)
        .toList();
  }

  /** Returns a GraphQL selection of all fields of the active version. */
  String selection(Dataset dataset) {
    return "_docID name level visits "
        + (dataset == Dataset.CUSTOMER ? "photo " : "")
        + String.join(" ", addedFields(dataset));
  }

  private void addVersion(Dataset dataset, String sdl) throws InterruptedException {
    Versions known = versionsOf(dataset);
    known.active = known.ids.size();
    known.ids.add(owner.addSchema(sdl).at("/0/VersionID").asText());
  }

  private void activate(Versions known, int version) throws InterruptedException {
    post("/schema/default", known.ids.get(version));
    known.active = version;
  }

  private Versions versionsOf(Dataset dataset) {
    return requireNonNull(versions.get(dataset));
  }

  private JsonNode post(String path, String body) throws InterruptedException {
    return owner.call("POST", path, body.getBytes(StandardCharsets.UTF_8));
  }
}
