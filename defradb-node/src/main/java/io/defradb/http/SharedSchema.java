package io.defradb.http;

import java.util.Locale;

/**
 * The JSON Schemas that several HTTP endpoints share, published once under {@code components} in
 * the OpenAPI document.
 */
public enum SharedSchema {
  /** A document, whose fields depend on its collection. */
  DOCUMENT("{\"type\":\"object\",\"additionalProperties\":true}"),
  /** A field of an index. */
  INDEXED_FIELD(
      """
      {"type":"object","required":["Name","Descending"],"properties":{"Name":{"type":"string"},
       "Descending":{"type":"boolean"}}}\
      """),
  INDEX(
      """
      {"type":"object","required":["Name","ID","Fields","Unique"],"properties":{
       "Name":{"type":"string"},"ID":{"type":"integer","minimum":0,"maximum":4294967295},
       "Fields":{"type":"array","items":{"$ref":"#/components/schemas/indexed_field"}},
       "Unique":{"type":"boolean"}}}\
      """),
  COLLECTION_FIELD(
      """
      {"type":"object","required":["Name","Kind","RelationName","DefaultValue","Size"],"properties":{
       "Name":{"type":"string"},"Kind":{},"RelationName":{"type":"string","nullable":true},
       "DefaultValue":{},"Size":{"type":"integer","minimum":0}}}\
      """),
  COLLECTION(
      """
      {"type":"object","required":["Name","VersionID","CollectionID","Sources","Fields","Indexes",
       "Policy","IsActive","IsMaterialized","IsBranchable","IsEmbeddedOnly","VectorEmbeddings"],
       "properties":{"Name":{"type":"string"},"VersionID":{"type":"string"},
       "CollectionID":{"type":"string"},"Sources":{"type":"array","items":{"type":"object"}},
       "Fields":{"type":"array","items":{"$ref":"#/components/schemas/collection_field"}},
       "Indexes":{"type":"array","items":{"$ref":"#/components/schemas/index"}},
       "Policy":{"type":"object","nullable":true,"properties":{"ID":{"type":"string"},
       "ResourceName":{"type":"string"},"Fields":{"type":"array","items":{"type":"object",
       "properties":{"Name":{"type":"string"},"Read":{"type":"string"},
       "Update":{"type":"string"}}}}}},"IsActive":{"type":"boolean"},
       "IsMaterialized":{"type":"boolean"},"IsBranchable":{"type":"boolean"},
       "IsEmbeddedOnly":{"type":"boolean"},"Key":{"type":"array","items":{"type":"string"}},
       "NotApplied":{"type":"array","items":{"type":"string"}},
      "Generated":{"type":"array","items":{"type":"string"}},
       "Decimals":{"type":"array","items":{"type":"string"}},
       "LogicalTypes":{"type":"array","items":{"type":"object",
       "properties":{"Name":{"type":"string"},"Type":{"type":"string"}}}},
       "VectorEmbeddings":{"type":"array","items":{"type":"object"}}}}\
      """),
  SCHEMA(
      """
      {"type":"object","required":["Root","VersionID","Name","Fields"],"properties":{
       "Root":{"type":"string"},"VersionID":{"type":"string"},"Name":{"type":"string"},
       "Fields":{"type":"array","items":{"type":"object","required":["Name","Kind","Typ"],
       "properties":{"Name":{"type":"string"},"Kind":{},
       "Typ":{"type":"integer","minimum":0,"maximum":255}}}}}}\
      """),
  COLLECTION_DEFINITION(
      """
      {"type":"object","required":["version","schema"],"properties":{
       "version":{"$ref":"#/components/schemas/collection"},
       "schema":{"$ref":"#/components/schemas/schema"}}}\
      """);

  private final String text;

  SharedSchema(String text) {
    this.text = text;
  }

  /** Returns the name in the OpenAPI document. */
  public String key() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns the JSON Schema text. */
  public String text() {
    return text;
  }

  /** Returns the JSON Schema text that refers to this schema. */
  public String one() {
    return "{\"$ref\":\"#/components/schemas/" + key() + "\"}";
  }

  /** Returns the JSON Schema text of a list of these values. */
  public String list() {
    return "{\"type\":\"array\",\"items\":" + one() + "}";
  }
}
