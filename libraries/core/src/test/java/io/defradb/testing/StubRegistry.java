package io.defradb.testing;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The part of a schema registry that Apicurio's converter needs (REST API, version 2). Schemas are
 * stored in memory, equal texts once, and returned by number.
 */
public final class StubRegistry implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** A registered schema with its name. */
  public record Registered(String artifact, String schema) {}

  private final List<Registered> schemas = new ArrayList<>();
  private final HttpServer server;

  public StubRegistry() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/apis/registry/v2/groups/", this::register);
    server.createContext("/apis/registry/v2/ids/", this::find);
    server.start();
  }

  /** Returns the settings with which a connector reads or writes keys and values in Avro. */
  public Map<String, String> avroConverters() {
    Map<String, String> settings = new HashMap<>();
    for (String side : List.of("key", "value")) {
      settings.put(side + ".converter", "io.apicurio.registry.utils.converter.AvroConverter");
      settings.put(side + ".converter.apicurio.registry.url", url());
      settings.put(side + ".converter.apicurio.registry.auto-register", "true");
    }
    return settings;
  }

  private String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort() + "/apis/registry/v2";
  }

  public synchronized List<Registered> schemas() {
    return List.copyOf(schemas);
  }

  private void register(HttpExchange exchange) throws IOException {
    String schema = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
    String artifact = exchange.getRequestHeaders().getFirst("X-Registry-ArtifactId");
    int number = number(new Registered(String.valueOf(artifact), schema));
    answer(
        exchange,
        JSON.writeValueAsString(
            Map.of(
                "groupId",
                "default",
                "id",
                String.valueOf(artifact),
                "version",
                String.valueOf(number),
                "type",
                "AVRO",
                "state",
                "ENABLED",
                "globalId",
                number,
                "contentId",
                number)));
  }

  private synchronized int number(Registered registered) {
    if (!schemas.contains(registered)) {
      schemas.add(registered);
    }
    return schemas.indexOf(registered) + 1;
  }

  /** Handles {@code …/globalIds/1} and {@code …/globalIds/1/references}. */
  private void find(HttpExchange exchange) throws IOException {
    String[] path = exchange.getRequestURI().getPath().split("/");
    boolean areReferences = path[path.length - 1].equals("references");
    int number = Integer.parseInt(path[path.length - (areReferences ? 2 : 1)]);
    answer(exchange, areReferences ? "[]" : schemas().get(number - 1).schema());
  }

  private static void answer(HttpExchange exchange, String text) throws IOException {
    byte[] body = text.getBytes(StandardCharsets.UTF_8);
    exchange.getResponseHeaders().add("Content-Type", "application/json");
    exchange.sendResponseHeaders(200, body.length);
    exchange.getResponseBody().write(body);
    exchange.close();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
