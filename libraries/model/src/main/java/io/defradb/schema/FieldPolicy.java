package io.defradb.schema;

import io.defradb.api.PublicApi;
import java.util.List;

/**
 * Names the permissions of a document's resource that a caller needs for one field, in addition to
 * the permissions for the document.
 *
 * @param read empty if every reader of the document may read the field
 * @param update includes the right to read the field
 */
@PublicApi
public record FieldPolicy(String read, String update) {
  /** Returns whether the value is hidden from some readers of the document, and so encrypted. */
  public boolean isSecret() {
    return !read.isEmpty();
  }

  /** Returns the distinct names of both permissions. */
  public List<String> permissions() {
    return isSecret() && !read.equals(update) ? List.of(read, update) : List.of(update);
  }
}
