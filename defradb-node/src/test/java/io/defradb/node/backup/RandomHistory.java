package io.defradb.node.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.crypto.KeyType;
import io.defradb.node.testing.ClosedNode;
import io.defradb.node.testing.Person;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Applies random operations to a node, and to a model. The model is a set of facts, each a line of
 * words, such as {@code doc A 7 t1 3} or {@code reader A 7}.
 */
final class RandomHistory {
  static final Person READER = Person.make(KeyType.ED25519);

  /**
   * The state after an operation.
   *
   * @param ended the rights that the operation has revoked, and the prefixes of the facts that it
   *     has erased
   * @param backup the number of the backup that the operation has made; 0 = none
   */
  record Step(
      String operation, Instant time, long seq, Set<String> facts, Set<String> ended, int backup) {
    boolean isIrreversible() {
      return operation.matches("(truncate|drop|evict) .*");
    }
  }

  final List<Step> steps = new ArrayList<>();

  private final ClosedNode node;
  private final Random random;
  private final String policy;
  private final Set<String> facts = new TreeSet<>();
  private final Set<String> ended = new HashSet<>();

  /** The DocIDs and the IDs of API keys, by their numbers. */
  private final Map<String, String> ids = new HashMap<>();

  private int backups;

  RandomHistory(ClosedNode node, Random random) throws Exception {
    this.node = node;
    this.random = random;
    this.policy = node.addPolicy();
    node.ok("PUT", "/roles/all", "{'read':['*'],'write':['*']}");
    node.ok("POST", "/roles/all/principals", "{'principal':'" + READER.did() + "'}");
  }

  /** Runs some operations, and ends with a backup. */
  void run(int count) throws Exception {
    boolean removes = random.nextInt(3) == 0;
    while (steps.size() < count) {
      String type = "ABC".charAt(random.nextInt(steps.size() < count / 2 ? 2 : 3)) + "";
      int kind = random.nextInt(removes ? 44 : 40);
      record(
          !facts.contains("type " + type)
              ? addType(type)
              : kind < 16
                  ? write(type)
                  : kind < 21
                      ? share(type)
                      : kind < 31
                          ? changeLogins()
                          : kind < 35
                              ? changeType(type)
                              : kind < 36
                                  ? rotate()
                                  : kind < 38 ? erase(type) : kind < 40 ? backUp() : remove(type));
    }
    record(backUp());
  }

  private void record(String operation) throws Exception {
    if (operation.isEmpty()) {
      return;
    }
    long seq = node.ok("GET", "/changes/info", "").get("newestSeq").asLong();
    Instant time = Instant.now();
    steps.add(
        new Step(
            operation,
            time,
            seq,
            Set.copyOf(facts),
            Set.copyOf(ended),
            operation.equals("backup") ? backups : 0));
    ended.clear();
    while (Instant.now().toEpochMilli() == time.toEpochMilli()) {
      Thread.onSpinWait(); // rights have times in milliseconds
    }
  }

  private List<String[]> find(String prefix) {
    return facts.stream()
        .filter(it -> it.startsWith(prefix + " "))
        .map(it -> it.split(" ", -1))
        .toList();
  }

  private String @Nullable [] pick(String prefix) {
    List<String[]> found = find(prefix);
    return found.isEmpty() ? null : found.get(random.nextInt(found.size()));
  }

  private void forget(String pattern) {
    facts.removeIf(it -> it.matches(pattern));
  }

  private void revoke(String pattern) {
    facts.stream().filter(it -> it.matches(pattern)).forEach(ended::add);
    forget(pattern);
  }

  /** Grants or revokes a right, and returns the HTTP method for that. */
  private String toggle(String right) {
    if (facts.add(right)) {
      return "POST";
    }
    revoke(right);
    return "DELETE";
  }

  private String addType(String type) throws Exception {
    node.ok(
        "POST",
        "/schema",
        "type "
            + type
            + " "
            + policy
            + " { n: Int @key text: String sum: Int @crdt(type: pncounter) }");
    facts.add("type " + type);
    return "add " + type;
  }

  private String write(String type) throws Exception {
    String[] old = random.nextInt(5) < 2 ? null : pick("doc " + type);
    String n = old == null ? String.valueOf(steps.size()) : old[2];
    String text = "t" + random.nextInt(5);
    boolean isDelete = old != null && random.nextInt(4) == 0;
    String[] field = pick("field " + type);
    String input =
        "text:'" + text + "',sum:1" + (field == null ? "" : "," + field[2] + ":" + steps.size());
    String mutation =
        old == null
            ? "create_%s(input:{n:%s,%s})".formatted(type, n, input)
            : isDelete
                ? "delete_%s(docID:'%s')".formatted(type, ids.get(n))
                : "update_%s(docID:'%s',input:{%s})".formatted(type, ids.get(n), input);
    boolean isTaken =
        !isDelete
            && facts.contains("unique " + type)
            && find("doc " + type).stream().anyMatch(it -> !it[2].equals(n) && it[3].equals(text));
    JsonNode response = node.graphql(node.owner, "mutation{" + mutation + "{_docID}}");
    assertThat(response.has("errors")).as("%s: %s", mutation, response).isEqualTo(isTaken);
    if (isTaken) {
      return "";
    }
    ids.put(n, response.findValue("_docID").asText());
    forget((isDelete ? "\\w+ " : "doc ") + type + " " + n + "( .*)?");
    if (!isDelete) {
      facts.add(
          "doc %s %s %s %d"
              .formatted(type, n, text, old == null ? 1 : Integer.parseInt(old[4]) + 1));
      if (field != null) {
        String value = "value " + type + " " + n + " " + field[2] + " ";
        forget(value + ".*");
        facts.add(value + steps.size());
      }
    }
    return mutation;
  }

  private String share(String type) throws Exception {
    String[] document = pick((random.nextInt(3) == 0 ? "reader " : "doc ") + type);
    if (document == null) {
      return "";
    }
    String right = "reader " + type + " " + document[2];
    String method = toggle(right);
    node.relate(method, type, ids.get(document[2]), "reader", READER.did());
    return method + " " + right;
  }

  private String changeLogins() throws Exception {
    String role = "r" + random.nextInt(2);
    String person = "did:cert:p" + random.nextInt(2);
    String[] key = pick("key");
    String[] holder = pick("holds " + role);
    int kind = facts.contains("role " + role) ? random.nextInt(12) : 0;
    if (kind < 2) {
      facts.add("role " + role);
      char type = "ABC".charAt(random.nextInt(3));
      if (facts.contains("type " + type)) {
        toggle("reads " + role + " " + type);
      }
      node.ok(
          "PUT",
          "/roles/" + role,
          "{'read':" + find("reads " + role).stream().map(it -> "'" + it[2] + "'").toList() + "}");
    } else if (kind < 5) {
      String name = "k" + steps.size();
      ids.put(
          name,
          node.ok("POST", "/api-keys", "{'name':'" + name + "','roles':['" + role + "']}")
              .get("id")
              .asText());
      facts.addAll(List.of("key " + name, "holds " + role + " did:apikey:" + name));
    } else if (kind < 6 && key != null) {
      node.ok("DELETE", "/api-keys/" + ids.get(key[1]), "");
      revoke("(key |.* did:apikey:)" + key[1]);
    } else if (kind < 9) {
      String principal = holder == null || kind < 8 ? person : holder[2];
      node.ok(
          toggle("holds " + role + " " + principal),
          "/roles/" + role + "/principals",
          "{'principal':'" + principal + "'}");
    } else if (kind < 11) {
      String principal = key == null || kind < 10 ? person : "did:apikey:" + key[1];
      node.ok(
          toggle("admin " + principal),
          "/acp/node/relationship",
          "{'Relation':'admin','TargetActor':'" + principal + "'}");
    } else {
      node.ok("DELETE", "/roles/" + role, "");
      revoke("\\w+ " + role + "( .*)?");
    }
    return "logins " + kind + " " + role;
  }

  private String changeType(String type) throws Exception {
    if (random.nextBoolean()) {
      String field = "f" + steps.size();
      addField(node, type, field);
      facts.add("field " + type + " " + field);
      return "field " + type;
    }
    String indexes = "/collections/" + type + "/indexes";
    if (facts.remove("unique " + type)) {
      node.ok("DELETE", indexes + "/byText", "");
      return "unindex " + type;
    }
    // Duplicates and evicted documents prevent the index.
    return node.send(
                        node.owner,
                        "POST",
                        indexes,
                        "{'Name':'byText','Fields':[{'Name':'text'}],'Unique':true}")
                    .statusCode()
                == 200
            && facts.add("unique " + type)
        ? "index " + type
        : "";
  }

  static void addField(ClosedNode node, String type, String field) {
    node.cli
        .run(
            "client schema patch --set-active [{\"op\":\"add\",\"path\":\"/"
                + type
                + "/Fields/-\",\"value\":{\"Name\":\""
                + field
                + "\",\"Kind\":\"Int\"}}]")
        .ok();
  }

  private String rotate() throws Exception {
    return node.send(node.owner, "POST", "/storage/key-rotation", "").statusCode() == 200
        ? "rotate"
        : "";
  }

  private String erase(String type) throws Exception {
    String[] document = pick("doc " + type);
    if (document == null) {
      return "";
    }
    node.ok(
        "POST",
        "/erasure/orders",
        "{'collection':'" + type + "','docIDs':['" + ids.get(document[2]) + "']}");
    Stream.of("doc ", "value ", "reader ")
        .forEach(kind -> ended.add(kind + type + " " + document[2]));
    forget("\\w+ " + type + " " + document[2] + "( .*)?");
    return "erase " + type + " " + document[2];
  }

  private String backUp() {
    node.backUp();
    backups++;
    return "backup";
  }

  private String remove(String type) throws Exception {
    String[] document = pick("doc " + type);
    int kind = random.nextInt(3);
    if (kind == 0) {
      node.cli.run("client collection drop --force --name " + type).ok();
      forget("\\w+ " + type + "( .*)?");
      return "drop " + type;
    }
    if (kind == 1 || document == null || facts.contains("unique " + type)) {
      node.ok("POST", "/collections/" + type + "/truncate?force=true", "");
      forget("(doc|value|reader) " + type + " .*");
      return "truncate " + type;
    }
    node.cli
        .run(
            "client retention set --drop-unconfirmed -c "
                + type
                + " --filter {n:{_eq:"
                + document[2]
                + "}}")
        .ok();
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() ->
            !node.graphql(node.owner, "{" + type + "{n}}")
                .findValuesAsText("n")
                .contains(document[2]));
    node.cli.run("client retention delete -c " + type).ok();
    forget("\\w+ " + type + " " + document[2] + "( .*)?");
    return "evict " + type;
  }

  /** Reads the facts of a node through its API. */
  static Set<String> observe(ClosedNode node) throws Exception {
    Set<String> facts = new TreeSet<>();
    for (JsonNode collection : node.ok("GET", "/collections", "")) {
      observe(node, collection, facts);
    }
    for (JsonNode role : node.ok("GET", "/roles", "")) {
      String name = role.get("name").asText();
      if (!name.equals("all")) {
        facts.add("role " + name);
        role.get("read").forEach(it -> facts.add("reads " + name + " " + it.asText()));
        role.get("principals").forEach(it -> facts.add("holds " + name + " " + it.asText()));
      }
    }
    node.ok("GET", "/api-keys", "").forEach(key -> facts.add("key " + key.get("name").asText()));
    node.ok("GET", "/acp/node/relationship", "")
        .get("admin")
        .forEach(it -> facts.add("admin " + it.asText()));
    return facts;
  }

  private static void observe(ClosedNode node, JsonNode collection, Set<String> facts)
      throws Exception {
    String type = collection.at("/schema/Name").asText();
    facts.add("type " + type);
    List<String> fields =
        collection.at("/schema/Fields").findValuesAsText("Name").stream()
            .filter(it -> it.startsWith("f"))
            .toList();
    fields.forEach(field -> facts.add("field " + type + " " + field));
    if (!node.ok("GET", "/collections/" + type + "/indexes", "").isEmpty()) {
      facts.add("unique " + type);
    }
    String query =
        "{%s(filter:{text:{_in:['t0','t1','t2','t3','t4']}}){n text sum %s}}"
            .formatted(type, String.join(" ", fields));
    for (JsonNode row : node.graphql(node.owner, query).get("data").get(type)) {
      facts.add(
          "doc %s %s %s %s"
              .formatted(type, row.get("n"), row.get("text").asText(), row.get("sum")));
      fields.stream()
          .filter(row::hasNonNull)
          .forEach(field ->
              facts.add("value %s %s %s %s".formatted(type, row.get("n"), field, row.get(field))));
    }
    node.graphql(node.token(READER), query)
        .get("data")
        .get(type)
        .forEach(row -> facts.add("reader " + type + " " + row.get("n")));
  }
}
