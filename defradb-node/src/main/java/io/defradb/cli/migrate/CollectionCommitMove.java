package io.defradb.cli.migrate;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Copies the commit history of each branchable collection, which versions the collection as a
 * whole, from the old node to the new one for {@code defradb migrate}. A history is copied only if
 * its heads differ on the two nodes. Branchable collections have these commits in addition to those
 * of their documents.
 */
record CollectionCommitMove(
    NodeApi source,
    NodeApi target,
    List<CollectionInfo> collections,
    DocumentTransfer transfer,
    Findings findings) {

  void move() throws IOException {
    if (collections.stream().noneMatch(CollectionInfo::isBranchable)) {
      return;
    }
    Map<String, List<Head>> old = heads(source);
    Map<String, List<Head>> here = heads(target);
    for (CollectionInfo collection : collections) {
      List<Head> heads = old.get(collection.name());
      if (collection.isActive() && heads != null && !heads.equals(here.get(collection.name()))) {
        transfer
            .fetch(collection, Map.of("", heads))
            .forEach((chain, problem) ->
                findings.differs(collection.name(), "the collection's own commits", problem));
      }
    }
  }

  /** Returns the heads by collection name. */
  private Map<String, List<Head>> heads(NodeApi node) {
    Map<String, List<Head>> heads = new TreeMap<>();
    JsonNode data = node.graphql("{commits(fieldName:null,depth:1)" + Head.FIELDS + "}");
    for (JsonNode commit : data.path("commits")) {
      String versionId = commit.path("schemaVersionId").asText();
      collections.stream()
          .filter(version -> version.versionId().equals(versionId))
          .flatMap(version ->
              collections.stream()
                  .filter(it -> it.collectionId().equals(version.collectionId()))
                  .filter(CollectionInfo::isActive))
          .forEach(active ->
              heads.computeIfAbsent(active.name(), name -> new ArrayList<>()).add(Head.of(commit)));
    }
    heads.values().forEach(chain -> chain.sort(Comparator.comparing(Head::cid)));
    return heads;
  }
}
