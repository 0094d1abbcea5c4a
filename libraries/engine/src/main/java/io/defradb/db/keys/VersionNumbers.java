package io.defradb.db.keys;

import io.defradb.schema.CollectionVersion;
import org.jspecify.annotations.Nullable;

/** The numbers by which the records of this node name collection versions. They never change. */
public interface VersionNumbers {
  /** Returns the number of a version; 0 if it is unknown. */
  int number(String versionId);

  /** Returns the version with a number, or {@code null}. */
  @Nullable CollectionVersion version(int number);
}
