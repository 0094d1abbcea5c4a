package io.defradb.schema;

import io.defradb.api.PublicApi;
import java.util.List;

/**
 * The definition of a secondary index on a collection: its name, ID, indexed fields with their sort
 * order, and uniqueness.
 *
 * @param id number of the index in its collection, from 1
 */
@PublicApi
public record IndexDescription(String name, int id, List<IndexedField> fields, boolean isUnique) {
  public record IndexedField(String name, boolean isDescending) {}

  public IndexDescription {
    fields = List.copyOf(fields);
  }

  /** Returns a copy with another ID. */
  public IndexDescription withId(int newId) {
    return new IndexDescription(name, newId, fields, isUnique);
  }
}
