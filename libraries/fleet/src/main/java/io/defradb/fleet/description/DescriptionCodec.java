package io.defradb.fleet.description;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.document.FieldKind;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.mqtt.MqttSourceJson;
import io.defradb.json.JsonTrees;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.FlowSettings.Pacing;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.json.CollectionVersionCodec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes descriptions, as {@code docs/formats/fleet-description.md} specifies. */
final class DescriptionCodec {
  private static final int FORMAT = 1;
  private static final int BYTES_MAX = 4_000_000;
  private static final int JSON_BYTES_MAX = 16_000_000;
  private static final CollectionVersionCodec VERSIONS = new CollectionVersionCodec();

  private DescriptionCodec() {}

  static Bytes encode(
      long number, Layout layout, Definitions definitions, @Nullable Lineage lineage) {
    ObjectNode root = JsonNodeFactory.instance.objectNode().put("number", number);
    write(root, layout);
    if (lineage != null) {
      ObjectNode origin = root.putObject("lineage").put("hub", lineage.hub());
      origin.put("applied", lineage.applied().toEpochMilli());
      put(origin, "ancestors", lineage.ancestors().stream().map(Bytes::toHex).toList());
    }
    root.put("lastPolicyNumber", definitions.lastPolicyNumber());
    definitions
        .policies()
        .forEach(it ->
            add(root, "policies").put("name", it.name()).put("id", it.id()).put("text", it.text()));
    definitions
        .views()
        .forEach(it ->
            add(root, "views")
                .put("name", it.name())
                .put("query", it.query())
                .put("sdl", it.sdl()));
    var bytes = new ByteArrayOutputStream();
    bytes.write(FORMAT);
    try (var out = new DeflaterOutputStream(bytes)) {
      for (CollectionVersion version : definitions.versions()) {
        root.withArrayProperty("versions").add(JsonTrees.parse(VERSIONS.encode(version)));
      }
      byte[] json = JsonTrees.toBytes(root);
      requireSize(json.length, JSON_BYTES_MAX);
      out.write(json);
    } catch (IOException e) {
      throw new DefraException(ErrorCode.INTERNAL, "cannot encode a description", e);
    }
    requireSize(bytes.size(), BYTES_MAX);
    return Bytes.wrap(bytes.toByteArray());
  }

  private static void write(ObjectNode root, Layout layout) {
    root.put("name", layout.name()).put("signsWholeCommits", layout.signsWholeCommits());
    if (!layout.movedTypes().isEmpty()) {
      put(root, "moveDocuments", layout.movedTypes());
    }
    for (Hub hub : layout.hubs()) {
      put(
          add(root, "hubs").put("name", hub.name()).put("group", hub.group()),
          "addresses",
          hub.addresses());
    }
    for (Group group : layout.groups()) {
      ObjectNode selector = add(root, "groups").put("name", group.name()).putObject("selector");
      group.selector().forEach((label, values) -> put(selector, label, values));
    }
    layout
        .roles()
        .forEach((name, role) -> {
          ObjectNode rights = root.withObjectProperty("roles").putObject(name);
          put(rights, "read", role.read());
          put(rights, "write", role.write());
        });
    for (Flow flow : layout.flows()) {
      ObjectNode node =
          add(root, "flows")
              .put("role", flow.role())
              .put("collection", flow.collection())
              .put("kind", flow.kind().name())
              .put("priority", flow.pacing().priority())
              .put("rate", flow.pacing().bytesPerSecond());
      write(node, flow.filter());
    }
    for (RetentionRule rule : layout.retention()) {
      ObjectNode node =
          add(root, "retention").put("role", rule.role()).put("collection", rule.collection());
      rule.labels()
          .forEach((label, values) -> put(node.withObjectProperty("labels"), label, values));
      rule.settings().forEach(node.putObject("settings")::put);
      if (rule.filter() != null) {
        write(node, rule.filter());
      }
    }
    for (MqttRule rule : layout.mqtt()) {
      ObjectNode node = add(root, "mqtt").put("role", rule.role());
      rule.labels()
          .forEach((label, values) -> put(node.withObjectProperty("labels"), label, values));
      MqttSourceJson.write(rule.source(), node);
    }
    for (ListedPeer peer : layout.peers()) {
      ObjectNode labels =
          add(root, "peers")
              .put("id", peer.id().toString())
              .put("name", peer.name())
              .put("role", peer.role())
              .putObject("labels");
      peer.labels().forEach(labels::put);
    }
  }

  private static void write(ObjectNode node, FilterTemplate filter) {
    put(node.put("source", filter.source()), "pieces", filter.pieces());
    for (Operand operand : filter.operands()) {
      add(node, "operands")
          .put("text", operand.text())
          .put("kind", operand.kind().sdl())
          .put("pattern", operand.isPattern());
    }
  }

  static Description decode(Bytes bytes) {
    requireSize(bytes.length(), BYTES_MAX);
    if (bytes.isEmpty() || bytes.unsignedAt(0) != FORMAT) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "the fleet's description has an unknown format: upgrade this node");
    }
    try (var in =
        new InflaterInputStream(
            new ByteArrayInputStream(bytes.unsafeArray(), 1, bytes.length() - 1))) {
      byte[] json = in.readNBytes(JSON_BYTES_MAX + 1);
      requireSize(json.length, JSON_BYTES_MAX);
      JsonNode root = JsonTrees.parse(json);
      List<CollectionVersion> versions = new ArrayList<>();
      for (JsonNode version : root.path("versions")) {
        versions.add(VERSIONS.decode(JsonTrees.toBytes(version)));
      }
      return new Description(
          root.required("number").asLong(),
          layout(root),
          new Definitions(
              versions,
              list(
                  root.path("policies"),
                  it -> new NamedPolicy(text(it, "name"), text(it, "id"), text(it, "text"))),
              list(
                  root.path("views"),
                  it -> new View(text(it, "name"), text(it, "query"), text(it, "sdl"))),
              root.path("lastPolicyNumber").asInt()),
          root.has("lineage") ? lineage(root.get("lineage")) : null,
          bytes);
    } catch (IOException | IllegalArgumentException e) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "the fleet's description is malformed", e);
    }
  }

  private static Lineage lineage(JsonNode lineage) {
    return new Lineage(
        text(lineage, "hub"),
        Instant.ofEpochMilli(lineage.required("applied").asLong()),
        list(lineage.path("ancestors"), it -> Bytes.hex(it.asText())));
  }

  private static Layout layout(JsonNode root) {
    return new Layout(
        text(root, "name"),
        list(
            root.required("hubs"),
            it ->
                new Hub(
                    text(it, "name"),
                    text(it, "group"),
                    list(it.path("addresses"), address -> Multiaddr.parse(address.asText())))),
        list(
            root.path("groups"),
            it ->
                new Group(text(it, "name"), map(it.required("selector"), DescriptionCodec::texts))),
        map(
            root.path("roles"),
            it ->
                new Role(Set.copyOf(texts(it.path("read"))), Set.copyOf(texts(it.path("write"))))),
        list(root.path("flows"), DescriptionCodec::flow),
        list(root.path("retention"), DescriptionCodec::retentionRule),
        list(
            root.path("peers"),
            it ->
                new ListedPeer(
                    PeerId.parse(text(it, "id")),
                    text(it, "name"),
                    text(it, "role"),
                    map(it.path("labels"), JsonNode::asText))),
        root.path("signsWholeCommits").asBoolean(),
        texts(root.path("moveDocuments")),
        list(
            root.path("mqtt"),
            it ->
                new MqttRule(
                    text(it, "role"),
                    map(it.path("labels"), DescriptionCodec::texts),
                    MqttSourceJson.read(it))));
  }

  private static Flow flow(JsonNode flow) {
    return new Flow(
        text(flow, "role"),
        text(flow, "collection"),
        Flow.Kind.valueOf(text(flow, "kind")),
        filter(flow),
        new Pacing(flow.path("priority").asInt(), flow.path("rate").asLong()));
  }

  private static RetentionRule retentionRule(JsonNode rule) {
    return new RetentionRule(
        text(rule, "role"),
        map(rule.path("labels"), DescriptionCodec::texts),
        text(rule, "collection"),
        rule.has("pieces") ? filter(rule) : null,
        map(rule.path("settings"), JsonNode::asText));
  }

  private static FilterTemplate filter(JsonNode node) {
    return new FilterTemplate(
        text(node, "source"),
        texts(node.path("pieces")),
        list(node.path("operands"), DescriptionCodec::operand));
  }

  private static Operand operand(JsonNode operand) {
    String name = text(operand, "kind");
    FieldKind kind =
        name.equals(FieldKind.DECIMAL.sdl()) ? FieldKind.DECIMAL : FieldKind.bySdl(name);
    if (kind == null) {
      throw new IllegalArgumentException("unknown kind of an operand");
    }
    return new Operand(text(operand, "text"), kind, operand.path("pattern").asBoolean());
  }

  private static void requireSize(int bytes, int max) {
    if (bytes > max) {
      throw new DefraException(
          ErrorCode.TOO_LARGE, "the fleet's description is too large", "MaxBytes", max);
    }
  }

  private static ObjectNode add(ObjectNode parent, String list) {
    return parent.withArrayProperty(list).addObject();
  }

  private static void put(ObjectNode parent, String name, Collection<?> values) {
    ArrayNode array = parent.putArray(name);
    values.forEach(it -> array.add(it.toString()));
  }

  private static String text(JsonNode object, String name) {
    return object.required(name).asText();
  }

  private static List<String> texts(JsonNode array) {
    return list(array, JsonNode::asText);
  }

  private static <T> List<T> list(JsonNode array, Function<JsonNode, T> read) {
    return array.valueStream().map(read).toList();
  }

  private static <T> Map<String, T> map(JsonNode object, Function<JsonNode, T> read) {
    return object
        .propertyStream()
        .collect(Collectors.toMap(Map.Entry::getKey, it -> read.apply(it.getValue())));
  }
}
