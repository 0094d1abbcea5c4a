package io.defradb.node.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.defradb.node.testing.Person;
import java.io.IOException;
import java.util.List;

/** The fleet of the mixed versions and of the stored sample. Its devices are at the site north. */
final class FleetFile {
  private static final String YAML =
      """
      name: plants
      hubs:
      %s
      policies:
        staff:
      %s
      schema: |
        type Reading { name: String count: Int @crdt(type: pncounter) }
        type Task { name: String site: String text: String count: Int @crdt(type: pncounter) }
        type Missed { name: String count: Int @crdt(type: pncounter) }
        type Sample { name: String }
        type Customer { name: String }
        type Employee %s { name: String %s }
        type Setting { name: String %s }
      flows:
        - {collections: [Reading, Sample], direction: up}
        - {collection: Task, direction: both, filter: "site = ${label.site}"}
        - {collections: [Missed, Customer, Employee], direction: both}
        - {collection: Setting, direction: down}
      retention:
        - {collection: Sample, evictAfter: 1s}
      """;

  private FleetFile() {}

  /**
   * Applies the file at a hub.
   *
   * @param hubs the hubs, which get the names {@code hub-0}, {@code hub-1} and so on
   * @param moreSettings further fields of the type {@code Setting}, as SDL
   */
  static void apply(NodeProcess at, List<NodeProcess> hubs, String moreSettings)
      throws IOException, InterruptedException {
    var list = new StringBuilder();
    for (int i = 0; i < hubs.size(); i++) {
      list.append("  - {name: hub-%d, address: %s}\n".formatted(i, hubs.get(i).listenAddress()));
    }
    String yaml =
        YAML.formatted(
            list, Staff.POLICY.indent(4), Staff.link("staff"), Staff.SALARY, moreSettings);
    long number = at.sendText(Person.NOBODY, "POST", "/fleet/plan", yaml).get("number").asLong();
    at.sendText(Person.NOBODY, "POST", "/fleet/apply?number=" + number, yaml);
  }

  /** Starts a node with an invitation of the hub, and waits until it has the types. */
  static void join(NodeProcess member, NodeProcess hub, String role, String name)
      throws IOException, InterruptedException {
    String labels = role.equals("hub") ? "{}" : "{'site':'north'}";
    String request = "{'name':'%s','role':'%s','labels':%s,'uses':1,'lifetimeSeconds':3600}";
    String token =
        hub.send("POST", "/fleet/invite", request.formatted(name, role, labels))
            .get("token")
            .asText();
    member.start("--join", token);
    Replicas.eventually(() -> member.graphql("{Setting{name}}"));
  }

  /** Returns the row of a member in the status of a hub, which is empty for an unknown member. */
  static JsonNode member(NodeProcess hub, String name) throws IOException, InterruptedException {
    for (JsonNode member : hub.get("/fleet/status").get("members")) {
      if (member.get("name").asText().equals(name)) {
        return member;
      }
    }
    return MissingNode.getInstance();
  }

  /** Waits until the hub shows a member in this state. */
  static void awaitState(NodeProcess hub, String name, String state) {
    Replicas.eventually(() -> {
      JsonNode member = member(hub, name);
      assertThat(member.path("state").asText()).as("state of %s", member).isEqualTo(state);
    });
  }
}
