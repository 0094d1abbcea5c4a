package io.defradb.v019.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.document.JsonWriter;
import io.defradb.document.LogicalType;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.json.JsonMembers;
import io.defradb.json.JsonTrees;
import io.defradb.schema.CollectionDescription;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.DocumentIdentity;
import io.defradb.schema.FieldPolicy;
import io.defradb.schema.IndexDescription;
import io.defradb.schema.LogicalTypes;
import io.defradb.schema.json.KindJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Converts collection descriptions, with their fields and indexes, to and from the JSON of the HTTP
 * API. Keys have the order of Go's struct fields. Safe for use by many threads.
 */
public final class CollectionJson {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  private CollectionJson() {}

  /** Writes the description of a version. */
  public static void write(JsonWriter json, CollectionVersion version) {
    TreeText.write(json, tree(CollectionDescription.of(version)));
  }

  /** Writes the description of a version, with the differences that an extension has left. */
  public static void write(JsonWriter json, CollectionVersion version, List<String> notApplied) {
    ObjectNode tree = tree(CollectionDescription.of(version));
    notApplied.forEach(it -> tree.withArrayProperty("NotApplied").add(it));
    TreeText.write(json, tree);
  }

  /** Writes {@code {"version","schema"}}. */
  public static void writeWithSchema(JsonWriter json, CollectionVersion version) {
    beginWithSchema(json, version).endObject();
  }

  /** Writes the same fields as {@link #writeWithSchema}, and leaves the object open. */
  public static JsonWriter beginWithSchema(JsonWriter json, CollectionVersion version) {
    json.beginObject();
    json.name("version");
    write(json, version);
    json.name("schema");
    SchemaJson.write(json, version.schema());
    return json;
  }

  /** Writes the description of an index. */
  public static void write(JsonWriter json, IndexDescription index) {
    TreeText.write(json, tree(index));
  }

  /** Returns the description as a tree, which a patch can modify. */
  public static ObjectNode tree(CollectionDescription description) {
    ObjectNode tree = JSON.objectNode();
    tree.put("Name", description.name());
    tree.put("VersionID", description.versionId());
    tree.put("CollectionID", description.collectionId());
    ArrayNode sources = tree.putArray("Sources");
    description.sources().forEach(source -> sources.add(tree(source)));
    // A version known only from a migration has null here, because its fields are unknown.
    boolean isKnown = !description.name().isEmpty();
    ArrayNode fields = JSON.arrayNode();
    description.fields().forEach(field -> fields.add(tree(field)));
    tree.set("Fields", isKnown ? fields : JSON.nullNode());
    ArrayNode indexes = JSON.arrayNode();
    description.indexes().forEach(index -> indexes.add(tree(index)));
    tree.set("Indexes", isKnown ? indexes : JSON.nullNode());
    CollectionVersion.Policy policy = description.policy();
    if (policy == null) {
      tree.putNull("Policy");
    } else {
      ObjectNode link =
          tree.putObject("Policy")
              .put("ID", policy.id())
              .put("ResourceName", policy.resourceName());
      policy
          .fields()
          .forEach((name, field) ->
              link.withArrayProperty("Fields")
                  .addObject()
                  .put("Name", name)
                  .put("Read", field.read())
                  .put("Update", field.update()));
    }
    tree.put("IsActive", description.isActive());
    tree.put("IsMaterialized", description.isMaterialized());
    tree.put("IsBranchable", description.isBranchable());
    tree.put("IsEmbeddedOnly", description.isEmbeddedOnly());
    ArrayNode embeddings = JSON.arrayNode();
    description.vectorEmbeddings().forEach(embedding -> embeddings.add(tree(embedding)));
    tree.set("VectorEmbeddings", isKnown ? embeddings : JSON.nullNode());
    description.identity().key().forEach(name -> tree.withArrayProperty("Key").add(name));
    description
        .identity()
        .generated()
        .forEach(name -> tree.withArrayProperty("Generated").add(name));
    description.identity().decimals().forEach(name -> tree.withArrayProperty("Decimals").add(name));
    description
        .identity()
        .logicalTypes()
        .byField()
        .forEach((name, type) ->
            tree.withArrayProperty("LogicalTypes")
                .addObject()
                .put("Name", name)
                .put("Type", type.toString()));
    return tree;
  }

  private static ObjectNode tree(CollectionDescription.Field field) {
    ObjectNode tree = JSON.objectNode();
    tree.put("Name", field.name());
    tree.set("Kind", field.kind() == null ? JSON.nullNode() : KindJson.write(field.kind()));
    tree.put("RelationName", field.relationName());
    tree.set(
        "DefaultValue",
        field.defaultValue() == null ? JSON.nullNode() : ValueJson.write(field.defaultValue()));
    tree.put("Size", field.size());
    if (field.deprecation() != null) {
      tree.put("Deprecated", field.deprecation());
    }
    return tree;
  }

  private static ObjectNode tree(CollectionVersion.Source source) {
    ObjectNode tree = JSON.objectNode();
    String transform =
        switch (source) {
          case CollectionVersion.Source.Query query -> {
            tree.set("Query", parse(query.queryJson()));
            yield query.transformJson();
          }
          case CollectionVersion.Source.Collection collection -> {
            tree.put("SourceCollectionID", collection.sourceCollectionId());
            yield collection.transformJson();
          }
        };
    tree.set("Transform", transform == null ? JSON.nullNode() : parse(transform));
    return tree;
  }

  private static ObjectNode tree(IndexDescription index) {
    ObjectNode tree = JSON.objectNode();
    tree.put("Name", index.name());
    tree.put("ID", index.id());
    ArrayNode fields = tree.putArray("Fields");
    for (IndexDescription.IndexedField field : index.fields()) {
      fields.addObject().put("Name", field.name()).put("Descending", field.isDescending());
    }
    tree.put("Unique", index.isUnique());
    return tree;
  }

  private static ObjectNode tree(CollectionVersion.VectorEmbedding embedding) {
    ObjectNode tree = JSON.objectNode();
    tree.put("FieldName", embedding.fieldName());
    ArrayNode fields = tree.putArray("Fields");
    embedding.fields().forEach(fields::add);
    tree.put("Model", embedding.model());
    tree.put("Provider", embedding.provider());
    tree.put("Template", embedding.template());
    tree.put("URL", embedding.url());
    return tree;
  }

  /**
   * Parses a description, possibly a patched one.
   *
   * @throws DefraException INVALID_PATCH when a field has the wrong type
   */
  public static CollectionDescription read(JsonNode tree) {
    JsonMembers members = Shapes.DECODER.read(tree, Shapes.COLLECTION);
    return new CollectionDescription(
        members.text("Name"),
        members.text("VersionID"),
        members.text("CollectionID"),
        members.list("Sources", CollectionJson::source),
        members.list("Fields", CollectionJson::field),
        members.list("Indexes", CollectionJson::index),
        policy(members),
        members.flag("IsActive"),
        members.flag("IsMaterialized"),
        members.flag("IsBranchable"),
        members.flag("IsEmbeddedOnly"),
        members.list("VectorEmbeddings", CollectionJson::embedding),
        new DocumentIdentity(
            members.texts("Key"),
            members.texts("Generated"),
            members.texts("Decimals"),
            logicalTypes(members)));
  }

  private static LogicalTypes logicalTypes(JsonMembers description) {
    Map<String, LogicalType> types = new HashMap<>();
    for (JsonMembers field : description.list("LogicalTypes", it -> it)) {
      types.put(field.text("Name"), LogicalType.parse(field.text("Type")));
    }
    return new LogicalTypes(types);
  }

  private static CollectionVersion.Source source(JsonMembers source) {
    JsonNode tree = source.object();
    boolean isQuery = tree.has("Query");
    if (!isQuery && !tree.has("SourceCollectionID")) {
      throw new DefraException(ErrorCode.INVALID_PATCH, "failed to unmarshal collection json");
    }
    JsonMembers members =
        Shapes.DECODER.read(tree, isQuery ? Shapes.QUERY_SOURCE : Shapes.COLLECTION_SOURCE);
    String transform = members.isSet("Transform") ? lens(members.get("Transform")) : null;
    return isQuery
        ? new CollectionVersion.Source.Query(
            ViewQueryJson.of(members.get("Query")).toString(), transform)
        : new CollectionVersion.Source.Collection(members.text("SourceCollectionID"), transform);
  }

  private static String lens(JsonNode tree) {
    JsonNode modules = new JsonMembers(tree).get("Lenses");
    return JSON.objectNode()
        .set("Lenses", modules.isMissingNode() ? JSON.nullNode() : modules)
        .toString();
  }

  private static CollectionDescription.Field field(JsonMembers field) {
    return new CollectionDescription.Field(
        field.text("Name"),
        field.isSet("Kind") ? ProposedKind.read(field.get("Kind"), Shapes.COLLECTION_FIELDS) : null,
        field.textOrNull("RelationName"),
        field.isSet("DefaultValue") ? ValueJson.read(field.get("DefaultValue")) : null,
        field.integer("Size"),
        field.textOrNull("Deprecated"));
  }

  private static IndexDescription index(JsonMembers index) {
    return new IndexDescription(
        index.text("Name"),
        index.integer("ID"),
        index.list(
            "Fields",
            field ->
                new IndexDescription.IndexedField(field.text("Name"), field.flag("Descending"))),
        index.flag("Unique"));
  }

  private static CollectionVersion.@Nullable Policy policy(JsonMembers description) {
    if (!description.isSet("Policy")) {
      return null;
    }
    var policy = new JsonMembers(description.get("Policy"));
    Map<String, FieldPolicy> fields = new HashMap<>();
    for (JsonMembers field : policy.list("Fields", it -> it)) {
      fields.put(field.text("Name"), new FieldPolicy(field.text("Read"), field.text("Update")));
    }
    return new CollectionVersion.Policy(policy.text("ID"), policy.text("ResourceName"), fields);
  }

  private static CollectionVersion.VectorEmbedding embedding(JsonMembers embedding) {
    return new CollectionVersion.VectorEmbedding(
        embedding.text("FieldName"),
        embedding.texts("Fields"),
        embedding.text("Provider"),
        embedding.text("Model"),
        embedding.text("URL"),
        embedding.text("Template"));
  }

  private static JsonNode parse(String json) {
    try {
      return JsonTrees.parseLossless(json.getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new DefraException(ErrorCode.CORRUPT, "a stored source is not valid JSON", e);
    }
  }
}
