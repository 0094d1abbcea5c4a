package io.defradb.acp.policy;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A type of protected object in an access control policy, with the relations that users can have to
 * it and the permissions that they grant.
 *
 * @param permissions expressions as written, by name
 * @param relations by name
 */
public record Resource(
    SortedMap<String, String> permissions, SortedMap<String, Relation> relations) {
  static final String OWNER = "owner";

  public Resource {
    permissions = Collections.unmodifiableSortedMap(new TreeMap<>(permissions));
    relations = Collections.unmodifiableSortedMap(new TreeMap<>(relations));
  }

  /**
   * A relation that actors can have to an object.
   *
   * @param manages relations that an actor with this one may grant and revoke
   * @param types allowed holders: {@code actor}, a resource, {@code resource->relation}
   */
  public record Relation(List<String> manages, List<String> types) {
    public Relation {
      manages = List.copyOf(manages);
      types = List.copyOf(types);
    }
  }
}
