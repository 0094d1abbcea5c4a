package io.defradb.schema;

import java.util.List;

/** Creates a collection from its name and fields, with default values for the rest. */
public final class PlainCollection {
  private PlainCollection() {}

  /** Returns a collection. {@code id} is the ID of the collection and of its only version. */
  public static CollectionVersion of(String name, String id, List<CollectionField> fields) {
    return new CollectionVersion(
        name,
        id,
        id,
        List.of(),
        fields,
        List.of(),
        null,
        true,
        true,
        false,
        false,
        List.of(),
        new Schema(id, id, name, List.of()),
        List.of(),
        DocumentIdentity.NONE);
  }
}
