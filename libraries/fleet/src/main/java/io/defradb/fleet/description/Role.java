package io.defradb.fleet.description;

import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/** The names of the collections that members with a role may read and write. */
public record Role(Set<String> read, Set<String> write) {
  /** The role of members whose invitation names none. */
  public static final String DEFAULT = "device";

  /** Copies the sets. */
  public Role {
    read = Collections.unmodifiableSet(new TreeSet<>(read));
    write = Collections.unmodifiableSet(new TreeSet<>(write));
  }
}
