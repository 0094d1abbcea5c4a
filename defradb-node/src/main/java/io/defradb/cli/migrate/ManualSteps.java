package io.defradb.cli.migrate;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds what {@code defradb migrate} does not copy to the new node (replication settings, schema
 * migration modules, inactive collections) and adds instructions for the user to the final report.
 */
record ManualSteps(
    NodeApi source, NodeApi target, List<CollectionInfo> collections, Findings findings) {

  void find() {
    Set<String> shown = new HashSet<>();
    collections.stream()
        .filter(CollectionInfo::isActive)
        .forEach(collection -> shown.add(collection.collectionId()));
    for (CollectionInfo version : collections) {
      if (!shown.contains(version.collectionId()) && shown.add(version.collectionId())) {
        findings.note(
            "Collection "
                + version.name()
                + " has no active version on the old node, which shows no documents of it. To move"
                + " them, activate one there (defradb client schema set-active "
                + version.versionId()
                + " --url "
                + source.url()
                + ") and run this again.");
      }
      for (String path : version.lensPaths()) {
        findings.note(
            "A lens of " + version.name() + " needs its module on the new node's machine: " + path);
      }
    }
    followed("/p2p/collections", "collection");
    followed("/p2p/documents", "document");
    JsonNode replicators = source.get("/p2p/replicators", Map.of());
    if (replicators.isEmpty()) {
      return; // the new node may have no peer-to-peer network
    }
    String self = target.get("/p2p/info", Map.of()).path("ID").asText();
    for (JsonNode replicator : replicators) {
      if (replicator.path("Info").path("ID").asText().equals(self)) {
        continue; // a node cannot push to itself
      }
      Set<String> ids = new HashSet<>();
      replicator.path("CollectionIDs").forEach(id -> ids.add(id.asText()));
      String names =
          collections.stream()
              .filter(it -> it.isActive() && ids.contains(it.collectionId()))
              .map(CollectionInfo::name)
              .collect(Collectors.joining(","));
      findings.note(
          "The old node has a replicator. To copy it: defradb client p2p replicator set -c "
              + names
              + " '"
              + replicator.path("Info")
              + "' --url "
              + target.url());
    }
  }

  private void followed(String path, String kind) {
    StringBuilder names = new StringBuilder();
    for (JsonNode name : source.get(path, Map.of())) {
      names.append(names.isEmpty() ? "" : ",").append(name.asText());
    }
    if (!names.isEmpty()) {
      findings.note(
          "The old node has subscriptions. To copy them: defradb client p2p "
              + kind
              + " add "
              + names
              + " --url "
              + target.url());
    }
  }
}
