package io.defradb.json;

import io.defradb.json.JsonType.ObjectOf;
import org.jspecify.annotations.Nullable;

/**
 * The path to a member of JSON input, such as an HTTP request body, with which a validation error
 * names the member that has the wrong type. Elements of a list and values of a map have the place
 * of their container.
 *
 * @param outer the place of the object that has the member; null for the outermost object
 * @param object the type of that object
 * @param member the declared name of the member
 */
public record JsonPlace(@Nullable JsonPlace outer, ObjectOf object, String member) {

  /** Returns the names of the members that lead to the value, separated by dots. */
  public String path() {
    return outer == null ? member : outer.path() + "." + member;
  }
}
