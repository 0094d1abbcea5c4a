package io.defradb.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.testing.FreePorts;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** Watches the node, and manages its types, indexes and replicators. */
interface OperationCases extends ConsoleCases {
  String ABSENT_PEER = "12D3KooWDpJ7As7BWAwRMfu1VU2WCqNjvq387JEYKDBj4kx6nXTN";

  /** {@code -Dconsole.samples=N} lets the charts grow for the manual's picture. */
  @Order(1)
  @Test
  default void givenAReplicatorAndConnectors_whenTheNodeIsWritten_thenTheOverviewShowsTheirLag()
      throws Exception {
    JsonNode peer = shop().peer.call("GET", "/p2p/info", null);
    String peerId = peer.get("ID").asText();
    page().go("peers");
    page().expect("main", "listens on this machine only");
    addReplicator(peer.at("/Addrs/0").asText(), "Customer");
    addReplicator("/ip4/127.0.0.1/tcp/" + FreePorts.next() + "/p2p/" + ABSENT_PEER, "Product");
    page()
        .eventually(() ->
            assertThat(Shop.query(shop().peer, "{Customer{name}}").toString()).contains("Mei"));

    page().go("overview");
    page().expectAll("#health", "Healthy");
    page().expect(".sizes a", "Order" + Shop.ORDERS + " documents");
    int samples = Integer.getInteger("console.samples", 1);
    for (int sample = 1; sample <= samples; sample++) {
      runConnectors(sample);
      int drawn = points() + 1;
      page().eventually(() -> assertThat(points()).isGreaterThanOrEqualTo(drawn));
    }
    page().expect(".lag .badge", "not connected");
    page().expect(".tile", " free");
    page().expect(".lag", "shop-eventssource");
    page().expect(".lag", "stock-levelssink, last batch");
    page().expect(".lag", peerId.substring(peerId.length() - 6) + "up to date");
    assertThat(page().texts(".lag:has([title=shop-events]) b").get(0)).matches("[1-9]\\d* behind");
    page()
        .eventually(() ->
            assertThat(page().texts(".tile title"))
                .anyMatch(title -> title.matches("Writes: at most (?!0/s).*")));
    page().picture("overview-writes");
    assertThat(page().audit()).isEmpty();

    page().click(".lag a");
    page().expect(".replicator", "pushesCustomer");
    page().expect(".replicator .problem", "unreachable");
    page().picture("peers");
    page().pictureOfPhone("peers");
    for (String id : List.of(peerId, ABSENT_PEER)) {
      page().click(".replicator button[aria-label$='" + id + "']");
      page().confirm();
    }
    assertThat(shop().node.replicators()).isEmpty();
  }

  private void addReplicator(String address, String collection) {
    page().click("#add-replicator");
    page().type("#peer", address);
    page().click("dialog [value=" + collection + "]");
    page().confirm();
  }

  private int points() {
    return ((Number)
            page().driver.executeScript("return +document.querySelector('.chart').dataset.points"))
        .intValue();
  }

  /** Sends what a sink and a source send: a batch of records, and a position in the feed. */
  private void runConnectors(int round) throws InterruptedException {
    JsonNode feed = shop().get("/changes/info");
    List<String> operations = new ArrayList<>();
    long first = feed.get("newestSeq").asLong();
    for (int i = 0; i < 60 + 25 * Math.sin(round / 3.0) + round * 7 % 13; i++) {
      operations.add(
          "{'op':'upsert','collection':'Product','offset':%d,'key':{'sku':'T-101'},'increments':{'stock':1}}"
              .formatted(first + i));
    }
    Shop.send(
        shop().node,
        "POST",
        "/ingest",
        "{'position':{'sink':'stock-levels','clusterId':'','topic':'stock','topicId':'','partition':0},'operations':"
            + operations
            + "}");
    Shop.send(
        shop().node,
        "PUT",
        "/changes/consumers/shop-events",
        "{'feedId':%s,'seq':%d,'ttlSeconds':3600}".formatted(feed.get("feedId"), first));
  }

  @Test
  default void givenAnInvalidSchema_whenAdded_thenTheNodesWordsAreShownUntilItIsMended() {
    page().go("collections");
    page().see("#sdl").sendKeys("type Shelf {");
    page().click("button.main");
    page().eventually(() -> assertThat(page().see("#fault").getText()).isNotEmpty());
    page().see("#sdl").sendKeys(" books: [String!] }");
    page().click("button.main");
    page().expect("td", "Shelf");
    assertThat(page().see("#fault").isDisplayed()).isFalse();
  }

  @Test
  default void givenAnIndex_whenCreatedAndDropped_thenTheNodeHasItMeanwhile() throws Exception {
    shop().node.addSchema("type Seat { line: Int place: Int }");
    Shop.send(
        shop().node, "POST", "/collections/Seat", "[{'line':1,'place':1},{'line':1,'place':2}]");
    page().go("collections/Seat");
    page().click("#create-index");
    page().click("dialog [type=checkbox]");
    page().click("dialog .main");
    page().expect("dialog .problem", "unique");
    page().click("dialog", "Add a field");
    page().choose(".condition:last-child [aria-label=Field]", "place");
    page().choose(".condition:last-child [aria-label=Direction]", "descending");
    page().confirm();
    page().expect("tr", "line, place (descending)yes");

    page().click("main", "Drop");
    page().confirm();
    assertThat(shop().get("/collections/Seat/indexes")).isEmpty();
  }

  @Test
  default void givenANodeThatIsGone_whenWatched_thenTheConsoleSaysSo() {
    page().go("overview");
    page().expectAll("#health", "Healthy");
    page().intercept("() => Promise.reject(new TypeError('x'))");
    page().expectAll("#health", "Unreachable");
    page().go("collections");
    page().expect("#fault", "The node does not answer");
  }
}
