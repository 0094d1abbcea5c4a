package io.defradb.cli.migrate;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.cli.command.AccessRemedies;
import io.defradb.cli.command.CommandException;
import io.defradb.graphql.view.ViewSources;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Runs {@code defradb migrate}: copies all collection versions and readable documents with their
 * history from one node to another, then compares the two nodes. It stores no state: existing data
 * is not fetched again, so that another run continues an interrupted one.
 */
final class Migration {
  private static final AccessRemedies REMEDIES =
      new AccessRemedies(
          "Give the policies with --policy FILE",
          "Give the key of an owner with --identity FILE",
          "Start the new node with --document-acp-type local");

  private final NodeApi source;
  private final NodeApi target;
  private final PolicyFiles policies;
  private final String readerRelation;
  private final Progress progress;
  private final Findings findings = new Findings();

  /**
   * @param readerRelation relation that grants read access to protected documents
   */
  Migration(
      NodeApi source,
      NodeApi target,
      PolicyFiles policies,
      String readerRelation,
      Progress progress) {
    this.source = source;
    this.target = target;
    this.policies = policies;
    this.readerRelation = readerRelation;
    this.progress = progress;
  }

  /**
   * Runs the migration and returns the differences. All documents are equal if {@link
   * Findings#isAllEqual}.
   */
  Findings run() throws IOException {
    JsonNode peer = peer();
    JsonNode definitions = source.get("/collections", Map.of("get_inactive", "true"));
    addVersions(definitions);
    List<CollectionInfo> collections = new ArrayList<>();
    definitions.forEach(definition -> collections.add(CollectionInfo.of(definition)));
    progress.print(collections.size() + " collection versions are on the new node");

    var transfer = new DocumentTransfer(source, target, peer, readerRelation);
    collections.stream()
        .filter(CollectionInfo::hasDocuments)
        .findFirst()
        .ifPresent(transfer::connect);
    List<CollectionMove> moves = new ArrayList<>();
    for (CollectionInfo collection : collections) {
      if (collection.hasDocuments() && collection.isProtected() && !source.hasIdentity()) {
        findings.differs(
            collection.name(),
            "all documents",
            "protected, so their owner's key must be given with --identity");
      } else if (collection.hasDocuments()) {
        if (collection.isProtected()) {
          findings.note(
              "Collection "
                  + collection.name()
                  + " is protected: only documents that this identity may read are moved and"
                  + " compared. Run this again with the key of each other owner.");
        }
        moves.add(new CollectionMove(collection, source, target, transfer, progress, findings));
      }
    }
    for (CollectionMove move : moves) {
      move.move();
    }
    new CollectionCommitMove(source, target, collections, transfer, findings).move();
    refreshViews(collections);
    long equal = 0;
    for (CollectionMove move : moves) {
      equal += move.compare();
    }
    progress.print(String.format("%,d documents are equal: DocIDs, heads and values", equal));
    new ManualSteps(source, target, collections, findings).find();
    return findings;
  }

  private void refreshViews(List<CollectionInfo> collections) {
    List<CollectionInfo> views =
        collections.stream().filter(it -> it.isActive() && it.isView()).toList();
    var sources =
        new ViewSources(
            views.stream()
                .collect(Collectors.toMap(CollectionInfo::name, CollectionInfo::viewSource)));
    views.stream()
        .filter(CollectionInfo::isMaterialized)
        .sorted(Comparator.comparing(CollectionInfo::name, sources.sourcesFirst()))
        .forEach(this::refresh);
  }

  /** Refreshes a view in its own request, since a failing one would undo the others. */
  private void refresh(CollectionInfo view) {
    try {
      target.postText("/view/refresh", "name", view.name(), "");
    } catch (CommandException refused) {
      findings.differs(
          view.name(), "all rows", "the view cannot be refreshed: " + refused.getMessage());
    }
  }

  private void addVersions(JsonNode definitions) {
    try {
      policies.add(target, definitions);
      target.post("/schema/versions", definitions);
    } catch (CommandException refused) {
      throw withAdvice(refused);
    }
  }

  private static CommandException withAdvice(CommandException refused) {
    String text = REMEDIES.addTo(refused.getMessage());
    return text.equals(refused.getMessage()) ? refused : new CommandException(text, refused);
  }

  /**
   * Returns the old node as a peer: its own addresses, and the host of its API with the same ports.
   */
  private JsonNode peer() {
    JsonNode info = source.get("/p2p/info", Map.of());
    if (info.path("ID").equals(target.get("/p2p/info", Map.of()).path("ID"))) {
      throw new CommandException(source.url() + " and " + target.url() + " are the same node");
    }
    Map<String, Boolean> addresses = new LinkedHashMap<>();
    for (JsonNode address : info.path("Addrs")) {
      addresses.put(address.asText(), true);
    }
    for (JsonNode address : info.path("Addrs")) {
      addresses.put(
          address.asText().replaceFirst("^/ip[46]/[^/]+", hostAddress(source.url().host())), true);
    }
    ObjectNode peer = NodeApi.JSON.createObjectNode().put("ID", info.path("ID").asText());
    ArrayNode all = peer.putArray("Addrs");
    addresses.keySet().forEach(all::add);
    return peer;
  }

  private static String hostAddress(String host) {
    if (host.startsWith("[")) {
      return "/ip6/" + host.substring(1, host.length() - 1);
    }
    return (host.matches("[0-9.]+") ? "/ip4/" : "/dns/") + host;
  }
}
