package io.defradb.connect.iceberg.table;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Thrown when the files of a table cannot be listed. Some catalogs never allow that. */
final class ListingException extends IOException {
  private static final long serialVersionUID = 1;

  ListingException(String problem, @Nullable Throwable cause) {
    super("the table's files cannot be listed: " + problem, cause);
  }
}
