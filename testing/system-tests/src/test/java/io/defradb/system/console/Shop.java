package io.defradb.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.client.ClientSettings;
import io.defradb.client.DefraClient;
import io.defradb.crypto.KeyType;
import io.defradb.identity.BearerTokens;
import io.defradb.identity.Identity;
import io.defradb.system.guide.Newcomer;
import io.defradb.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import org.awaitility.Awaitility;

/**
 * Two nodes with the made-up data of a tea shop. One product has a history with a conflict. In
 * bodies and requests, {@code '} stands for a quote.
 */
final class Shop implements AutoCloseable {
  static final int ORDERS = 137;
  static final Identity OWNER = Identity.generate(KeyType.SECP256K1, new SplittableRandom(7));

  private static final Duration WAIT = Duration.ofMinutes(2);
  private static final String TYPES =
      """
      type Customer { name: String email: String @index(unique: true) city: String orders: [Order] }
      type Product {
        sku: String @key name: String price: String @decimal stock: Int @crdt(type: pncounter)
        tags: [String!] origin: JSON organic: Boolean restocked: DateTime orders: [Order]
      }
      type Order {
        code: String @index status: String total: String @decimal placed: DateTime paid: Boolean
        customer: Customer product: Product
      }\
      """;

  final Newcomer newcomer;
  final String address;
  final DefraClient node;
  final DefraClient peer;
  final String sencha;

  Shop(Path home, Newcomer newcomer) throws IOException, InterruptedException {
    this.newcomer = newcomer;
    address = "127.0.0.1:" + newcomer.port;
    String other = "127.0.0.1:" + FreePorts.next();
    String start = "env DEFRA_KEYRING_SECRET=s defradb start --p2paddr /ip4/127.0.0.1/tcp/0 --url ";
    newcomer.start(
        start
            + address
            + " --node-acp-enable true --node-acp-scope access --identity "
            + OWNER.privateKey().raw().toHex());
    newcomer.start(start + other + " --store memory --no-keyring --rootdir " + home.resolve("b"));
    node = DefraClient.connect("http://" + address);
    peer = DefraClient.connect("http://" + other);
    node.addSchema(TYPES);
    peer.addSchema(TYPES);
    try (DefraClient ann = withKey("ann");
        DefraClient ben = withKey("ben")) {
      sencha =
          create(
              ann,
              "Product",
              "sku:'T-100' name:'Sencha' price:'11.90' stock:40 tags:['green'] organic:false"
                  + " origin:{country:'Japan',region:'Uji'} restocked:'2026-09-01T07:30:00Z'");
      update(ben, "Product", sencha, "name:'Sencha Uji' organic:true tags:['green','spring']");
      replicate(node, peer, "Sencha Uji", "name");
      update(ann, "Product", sencha, "price:'13.50'");
      update(peer, "Product", sencha, "price:'12.90' stock:-3");
      replicate(peer, node, "37", "stock");
      update(ben, "Product", sencha, "stock:24 restocked:'2026-11-16T08:05:00Z'");
    }
    addOrders();
  }

  private DefraClient withKey(String name) throws InterruptedException {
    try (DefraClient owner = login(address, ownerToken(address))) {
      return login(
          address, send(owner, "POST", "/api-keys", "{'name':'" + name + "'}").get("key").asText());
    }
  }

  static String ownerToken(String address) {
    return BearerTokens.mint(OWNER, address, Instant.now(), BearerTokens.LIFETIME);
  }

  static DefraClient login(String address, String token) {
    return new DefraClient(
        new ClientSettings(URI.create("http://" + address), () -> token, WAIT, WAIT, null));
  }

  /** Pushes the products until a field of the first one has a value. */
  private void replicate(DefraClient from, DefraClient to, String value, String field)
      throws InterruptedException {
    String info = to.call("GET", "/p2p/info", null).toString();
    send(from, "POST", "/p2p/replicators", "{'Collections':['Product'],'Info':" + info + "}");
    Awaitility.await()
        .atMost(WAIT)
        .untilAsserted(() ->
            assertThat(query(to, "{Product{" + field + "}}").findValuesAsText(field))
                .contains(value));
    send(from, "DELETE", "/p2p/replicators", "{'Info':" + info + "}");
  }

  private void addOrders() throws InterruptedException {
    var random = new Random(7);
    List<String> products = new ArrayList<>(List.of(sencha));
    for (String name : List.of("Darjeeling First Flush", "Earl Grey", "Rooibos", "Oolong")) {
      String input =
          "sku:'T-10%d' name:'%s' price:'9.50' stock:25".formatted(products.size(), name);
      products.add(create(node, "Product", input));
    }
    List<String> customers = new ArrayList<>();
    for (String name :
        "Amara Okafor,Jonas Weber,Mei Tanaka,Lucía Ortega,Noah Berg,Priya Nair,Chloé Petit"
            .split(",")) {
      String input = "name:'%s' email:'c%d@example.org'".formatted(name, customers.size());
      customers.add(create(node, "Customer", input));
    }
    List<String> orders = new ArrayList<>();
    for (int i = 0; i < ORDERS; i++) {
      int state = random.nextInt(8); // equal and missing values test the paging
      orders.add(
          String.format(
              Locale.ROOT,
              "{'code':'A-%d','status':%s,'paid':%s,'total':'%.2f','placed':'%s','customer_id':'%s','product_id':'%s'}",
              1001 + i,
              state < 4 ? null : state < 6 ? "'shipped'" : state < 7 ? "'packed'" : "'returned'",
              state == 0 ? null : state > 2,
              9 + random.nextInt(16_000) / 100.0,
              Instant.parse("2026-11-02T09:00:00Z").plusSeconds(i * 20_011L),
              customers.get(random.nextInt(customers.size())),
              products.get(random.nextInt(products.size()))));
    }
    send(node, "POST", "/collections/Order", orders.toString());
  }

  static JsonNode send(DefraClient client, String method, String path, String body)
      throws InterruptedException {
    return client.call(method, path, body.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
  }

  static JsonNode query(DefraClient client, String request) throws InterruptedException {
    return client.graphql(request.replace('\'', '"'), Map.of());
  }

  static String create(DefraClient client, String type, String input) throws InterruptedException {
    return query(client, "mutation{create_%s(input:{%s}){_docID}}".formatted(type, input))
        .findValue("_docID")
        .asText();
  }

  static void update(DefraClient client, String type, String docId, String input)
      throws InterruptedException {
    query(
        client, "mutation{update_%s(docID:'%s',input:{%s}){_docID}}".formatted(type, docId, input));
  }

  JsonNode get(String path) throws InterruptedException {
    return node.call("GET", path, null);
  }

  @Override
  public void close() {
    node.close();
    peer.close();
  }
}
