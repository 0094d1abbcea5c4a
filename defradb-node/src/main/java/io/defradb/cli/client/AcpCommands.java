package io.defradb.cli.client;

import io.defradb.cli.command.Arguments;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.command.Entry;
import io.defradb.cli.command.Flag;
import io.defradb.cli.command.Group;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The CLI commands {@code defradb client acp}, which manage access control: they add policies,
 * grant and revoke permissions, and switch node access control off and on.
 */
final class AcpCommands {
  private static final Flag RELATION = Flag.text("relation", "The relation").withShorthand('r');
  private static final Flag ACTOR =
      Flag.text("actor", "A DID, or * for everybody").withShorthand('a');

  private AcpCommands() {}

  static List<Entry> entries() {
    return List.of(
        new Group("document", "Access to documents", AcpCommands::document),
        new Group("node", "Access to the node", AcpCommands::node));
  }

  private static List<Entry> document() {
    return List.of(
        new Group(
            "policy",
            "Policies",
            () ->
                List.of(
                    Command.named("add", "Add a policy, in YAML or JSON", AcpCommands::addPolicy)
                        .taking(Arguments.between(0, 1, "[policy | -]"))
                        .with(
                            Flag.text("file", "File that holds the policy").withShorthand('f'),
                            Flag.text(
                                "id",
                                "ID that the policy has on another node. The command can then be repeated")))),
        new Group(
            "relationship",
            "Relations of actors to documents",
            () ->
                List.of(
                    documentRelationship("add", "POST", "Grant a relation to an actor"),
                    documentRelationship("delete", "DELETE", "Revoke a relation from an actor"))));
  }

  private static List<Entry> node() {
    return List.of(
        switched("disable", "Disable node access control temporarily"),
        switched("re-enable", "Enable node access control again"),
        new Group(
            "relationship",
            "Relations of actors to the node",
            () ->
                List.of(
                    nodeRelationship("add", "POST", "Grant a relation to an actor"),
                    nodeRelationship("delete", "DELETE", "Revoke a relation from an actor"),
                    LoginCommands.list(
                        "List the owner, administrators and connectors",
                        "/acp/node/relationship"))),
        Command.named(
                "set-owner",
                "Replace the owner, as the owner or with the node's keyring",
                AcpCommands::setOwner)
            .taking(Arguments.exactly(1, "<did>")),
        Command.named(
            "status",
            "Show whether node access control is enabled",
            call -> {
              NodeCall node = NodeCall.of(call);
              node.print(node.get("/acp/node/status", Map.of()));
            }));
  }

  private static void setOwner(Call call) throws IOException {
    NodeCall node = NodeCall.asCallerOrNode(call);
    node.print(
        node.send(
            "PUT",
            "/acp/node/owner",
            Map.of(),
            JsonBody.object().text("owner", call.arguments().getFirst()).bytes()));
  }

  private static void addPolicy(Call call) throws IOException {
    Optional<String> policy = call.textOrFile(0, "file");
    if (policy.isEmpty()) {
      throw new CommandException("policy file argument can not be empty");
    }
    NodeCall node = NodeCall.of(call);
    byte[] body = JsonBody.utf8(policy.get());
    Map<String, String> id = call.text("id").map(it -> Map.of("id", it)).orElse(Map.of());
    node.print(node.send("POST", "/acp/document/policy", id, body));
  }

  private static Command documentRelationship(String name, String method, String summary) {
    return Command.named(
            name,
            summary,
            call -> {
              JsonBody body =
                  JsonBody.object()
                      .text("CollectionName", call.text("collection").orElse(""))
                      .text("DocID", call.text("docID").orElse(""));
              relationship(call, method, "/acp/document/relationship", body);
            })
        .requiring("actor", "collection", "docID", "relation")
        .with(
            ACTOR,
            Flag.text("collection", "Name of the collection").withShorthand('c'),
            Flag.text("docID", "The document"),
            RELATION);
  }

  private static Command nodeRelationship(String name, String method, String summary) {
    return Command.named(
            name,
            summary,
            call -> relationship(call, method, "/acp/node/relationship", JsonBody.object()))
        .requiring("actor", "relation")
        .with(ACTOR, RELATION);
  }

  private static void relationship(Call call, String method, String path, JsonBody body)
      throws IOException {
    body.text("Relation", call.text("relation").orElse(""))
        .text("TargetActor", call.text("actor").orElse(""));
    NodeCall node = NodeCall.of(call);
    byte[] response = node.send(method, path, Map.of(), body.bytes());
    node.print(response);
    if (!NodeCall.parse(response).path("RecordFound").asBoolean(true)) {
      throw new CommandException(
          "nothing was revoked, because the actor does not have this relation");
    }
  }

  private static Command switched(String name, String summary) {
    return Command.named(
        name,
        summary,
        call -> {
          NodeCall node = NodeCall.of(call);
          node.send("POST", "/acp/node/" + name, Map.of(), null);
          node.print(JsonBody.utf8("{\"success\":true}"));
        });
  }
}
