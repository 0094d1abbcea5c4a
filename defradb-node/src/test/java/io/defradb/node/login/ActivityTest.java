package io.defradb.node.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.http.audit.AuditSettings;
import io.defradb.node.login.LoginNode.Kind;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** An administrator lists and cancels the transactions and requests of other callers. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class ActivityTest {
  /** Visits 100 to the power of 5 books, and returns little for each. */
  private static final String ENDLESS =
      "{Book{" + "author{books{".repeat(4) + "author{_count(books:{})}" + "}}".repeat(4) + "}}";

  private LoginNode node;
  private Caller owner;

  @BeforeAll
  void start(@TempDir Path root) throws Exception {
    node = new LoginNode(root, AuditSettings.Level.ADMIN);
    owner = node.owner;
    owner.ok(
        "POST",
        "/schema",
        "type Author { books: [Book] } type Book { title: String author: Author }");
    owner.ok("PUT", "/roles/clerk", "{'read':['*'],'write':['*']}");
    String author =
        Caller.JSON
            .readTree(owner.graphql("mutation{create_Author(input:{}){_docID}}"))
            .findValue("_docID")
            .asText();
    owner.ok(
        "POST",
        "/collections/Book",
        IntStream.range(0, 100)
            .mapToObj(i -> "{'title':'" + i + "','author':'" + author + "'}")
            .collect(Collectors.joining(",", "[", "]")));
  }

  @AfterAll
  void stop() {
    node.close();
  }

  private Optional<JsonNode> find(String list, Caller caller) throws Exception {
    return owner.ok("GET", "/activity/" + list, "").findParents("user").stream()
        .filter(it -> it.get("user").asText().equals(caller.did()))
        .findAny();
  }

  private JsonNode awaitRequest(Caller caller) {
    return Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> find("requests", caller), Optional::isPresent)
        .orElseThrow();
  }

  private static CompletableFuture<HttpResponse<String>> sendEndless(Caller caller) {
    return caller
        .http()
        .sendAsync(
            caller.request("POST", "/api/v0/graphql", Caller.body(ENDLESS)),
            HttpResponse.BodyHandlers.ofString());
  }

  @Test
  void givenALongQuery_whenCancelled_thenItsClientLearnsWhy() throws Exception {
    Caller ann = node.login(Kind.API_KEY, "ann", "clerk");
    CompletableFuture<HttpResponse<String>> response = sendEndless(ann);
    JsonNode listed = awaitRequest(ann);
    assertThat(listed.toString()).contains("/api/v0/graphql", "127.0.0.1").doesNotContain("author");

    owner.ok("DELETE", "/activity/requests/" + listed.get("id"), "");

    assertThat(response.get().body()).contains("an administrator has cancelled the request");
    assertThat(owner.status("DELETE", "/activity/requests/" + listed.get("id"), "")).isEqualTo(404);
  }

  @Test
  void givenAnIdleSubscription_whenCancelled_thenItEnds() throws Exception {
    Caller bob = node.login(Kind.API_KEY, "bob", "clerk");
    Iterator<String> events = bob.subscribe("subscription{Author{_docID}}");

    owner.ok("DELETE", "/activity/requests/" + awaitRequest(bob).get("id"), "");

    assertThatThrownBy(events::next).isInstanceOf(UncheckedIOException.class);
    assertThat(find("requests", bob)).isEmpty();
  }

  @Test
  void givenATransactionWithARunningQuery_whenCancelled_thenItsChangesAreDiscarded()
      throws Exception {
    Caller cy = node.login(Kind.API_KEY, "cy", "clerk");
    String id = cy.ok("POST", "/tx", "").get("id").asText();
    Caller inside = cy.withHeaders("x-defradb-tx", id);
    inside.ok("POST", "/collections/Book", "{'title':'draft'}");
    CompletableFuture<HttpResponse<String>> response = sendEndless(inside);
    assertThat(awaitRequest(cy).get("transaction").asText()).isEqualTo(id);
    assertThat(find("transactions", cy).orElseThrow().get("id").asText()).isEqualTo(id);

    owner.ok("DELETE", "/activity/transactions/" + id, "");

    assertThat(response.get().body()).containsAnyOf("has cancelled", "transaction discarded");
    assertThat(cy.call("POST", "/tx/" + id, "").body()).contains("invalid transaction id");
    assertThat(find("transactions", cy)).isEmpty();
    assertThat(owner.graphql("{Book{title}}")).doesNotContain("draft");
  }
}
