package io.defradb.node.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.node.testing.Person;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;

/**
 * Waits for nodes to have the expected documents. A document is expected as the values of the
 * queried fields, separated by blanks.
 */
final class Replicas {
  /** Allows for the slowest repair, which is the comparison of documents once per minute. */
  private static final Duration DELIVERY_WAIT = Duration.ofSeconds(150);

  private final List<NodeProcess> nodes;

  private Replicas(List<NodeProcess> nodes) {
    this.nodes = nodes;
  }

  static Replicas on(NodeProcess... nodes) {
    return new Replicas(List.of(nodes));
  }

  static void eventually(ThrowingRunnable assertion) {
    await().atMost(DELIVERY_WAIT).pollInterval(Duration.ofMillis(250)).untilAsserted(assertion);
  }

  /** Waits until each node shows the reader exactly these documents. */
  void awaitRows(Person reader, String type, String fields, String... expected) {
    for (NodeProcess node : nodes) {
      eventually(() ->
          assertThat(rows(node, reader, type, fields))
              .as("%s at %s", type, node)
              .containsExactlyInAnyOrder(expected));
    }
  }

  /** Waits until the nodes show these documents, and have equal commits and digests. */
  void awaitEqual(Person reader, String type, String fields, String... expected) {
    awaitRows(reader, type, fields, expected);
    NodeProcess first = nodes.get(0);
    for (NodeProcess other : nodes.subList(1, nodes.size())) {
      eventually(() -> {
        assertThat(commits(other, reader, type))
            .as("commits of %s at %s and %s", type, other, first)
            .isNotEmpty()
            .isEqualTo(commits(first, reader, type));
        assertThat(digest(other, reader, type))
            .as("digest of %s at %s and %s", type, other, first)
            .isNotEmpty()
            .isEqualTo(digest(first, reader, type));
      });
    }
  }

  private static String digest(NodeProcess node, Person reader, String type)
      throws IOException, InterruptedException {
    return node.sendText(reader, "GET", "/p2p/digest?collections=" + type, "")
        .findValue("Digest")
        .asText();
  }

  private static List<String> commits(NodeProcess node, Person reader, String type)
      throws IOException, InterruptedException {
    var cids = new ArrayList<String>();
    JsonNode documents = node.graphql(reader, "{" + type + "(showDeleted:true){_docID}}");
    for (String docId : documents.findValuesAsText("_docID")) {
      cids.addAll(
          node.graphql(reader, "{_commits(docID:'" + docId + "'){cid}}").findValuesAsText("cid"));
    }
    return cids.stream().distinct().sorted().toList();
  }

  static List<String> rows(NodeProcess node, Person reader, String type, String fields)
      throws IOException, InterruptedException {
    var rows = new ArrayList<String>();
    for (JsonNode document : node.graphql(reader, "{" + type + "{" + fields + "}}").get(type)) {
      rows.add(
          String.join(
              " ", Stream.of(fields.split(" ")).map(it -> document.get(it).asText()).toList()));
    }
    return rows;
  }
}
