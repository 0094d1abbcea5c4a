package io.defradb.v019.schema;

import io.defradb.error.ErrorCode;
import io.defradb.json.JsonDecoder;
import io.defradb.json.JsonPlace;
import io.defradb.json.JsonShape;
import io.defradb.json.JsonType;
import io.defradb.json.JsonType.Int;
import io.defradb.json.JsonType.ListOf;
import io.defradb.json.JsonType.MapOf;
import io.defradb.json.JsonType.ObjectOf;
import io.defradb.json.JsonType.Simple;
import io.defradb.v019.json.GoJsonWording;
import io.defradb.v019.json.LensShapes;

/**
 * Declares the expected members and types of the JSON that describes schemas and collections, to
 * type-check that JSON after a client has patched it.
 */
final class Shapes {
  static final JsonDecoder DECODER = GoJsonWording.decoder(ErrorCode.INVALID_PATCH);

  static final JsonType KIND_NUMBER = new Int("uint8", 255);

  /** The kind of a relation. */
  static final JsonShape KIND =
      JsonShape.of("client.objectKind").flag("Array").text("Root").text("RelativeID");

  static final JsonShape SCHEMA =
      JsonShape.of("client.SchemaDescription")
          .text("Root")
          .text("VersionID")
          .text("Name")
          .with(
              "Fields",
              separate(
                  JsonShape.of("client.schemaFieldDescription")
                      .text("Name")
                      .with("Kind", Simple.RAW)
                      .with("Typ", new Int("client.CType", 255))));

  static final JsonShape COLLECTION_SOURCE =
      JsonShape.of("client.CollectionSource")
          .text("SourceCollectionID")
          .separate("Transform", LensShapes.LENS);

  static final JsonShape QUERY_SOURCE =
      JsonShape.of("client.QuerySource")
          .separate("Query", JsonShape.of("request.selectJson"))
          .separate("Transform", LensShapes.LENS);

  private static final JsonShape INDEX =
      JsonShape.of("client.IndexDescription")
          .text("Name")
          .with("ID", new Int("uint32", Integer.MAX_VALUE))
          .objects(
              "Fields",
              JsonShape.of("client.IndexedFieldDescription").text("Name").flag("Descending"))
          .flag("Unique");

  private static final JsonShape EMBEDDING =
      JsonShape.of("client.VectorEmbeddingDescription")
          .text("FieldName")
          .texts("Fields")
          .text("Model")
          .text("Provider")
          .text("Template")
          .text("URL");

  static final JsonShape COLLECTION =
      JsonShape.of("client.collectionVersion")
          .text("Name")
          .text("VersionID")
          .text("CollectionID")
          .with("Sources", new ListOf(new MapOf(Simple.RAW)))
          .with(
              "Fields",
              separate(
                  JsonShape.of("client.collectionFieldDescription")
                      .text("Name")
                      .with("Kind", Simple.RAW)
                      .text("RelationName")
                      .with("DefaultValue", Simple.RAW)
                      .text("Deprecated")
                      .with("Size", new Int("int", Integer.MAX_VALUE))))
          .objects("Indexes", INDEX)
          .separate(
              "Policy",
              JsonShape.of("client.PolicyDescription")
                  .text("ID")
                  .text("ResourceName")
                  .objects(
                      "Fields",
                      JsonShape.of("client.FieldPolicy").text("Name").text("Read").text("Update")))
          .flag("IsActive")
          .flag("IsMaterialized")
          .flag("IsBranchable")
          .flag("IsEmbeddedOnly")
          .objects("VectorEmbeddings", EMBEDDING)
          .texts("Key")
          .texts("Generated")
          .texts("Decimals")
          .objects("LogicalTypes", JsonShape.of("client.LogicalType").text("Name").text("Type"));

  /** A collection version with its schema; their members are checked when they are read. */
  static final JsonShape DEFINITION =
      JsonShape.of("client.CollectionDefinition")
          .object("version", JsonShape.of("client.CollectionVersion"))
          .object("schema", JsonShape.of("client.SchemaDescription"));

  static final JsonPlace SCHEMA_FIELDS = fieldsOf(SCHEMA);
  static final JsonPlace COLLECTION_FIELDS = fieldsOf(COLLECTION);

  private Shapes() {}

  private static JsonType separate(JsonShape each) {
    return new ListOf(new ObjectOf(each, true));
  }

  private static JsonPlace fieldsOf(JsonShape shape) {
    return new JsonPlace(null, new ObjectOf(shape, false), "Fields");
  }
}
