package io.defradb.json;

import io.defradb.json.JsonType.ListOf;
import io.defradb.json.JsonType.MapOf;
import io.defradb.json.JsonType.ObjectOf;
import io.defradb.json.JsonType.Simple;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Declares the expected member names and types of a JSON input object, such as an HTTP request
 * body, so that the input can be validated. The names are case-insensitive; unknown members are
 * ignored. Immutable.
 */
public final class JsonShape {
  private final String name;
  private final Map<String, JsonType> members;

  private JsonShape(String name, Map<String, JsonType> members) {
    this.name = name;
    this.members = members;
  }

  /**
   * Creates a shape without members.
   *
   * @param name the name of the objects in error messages
   */
  public static JsonShape of(String name) {
    return new JsonShape(name, Map.of());
  }

  public String name() {
    return name;
  }

  /** Adds a member. */
  public JsonShape with(String member, JsonType type) {
    var more = new LinkedHashMap<>(members);
    more.put(member, type);
    return new JsonShape(name, more);
  }

  public JsonShape text(String member) {
    return with(member, Simple.TEXT);
  }

  public JsonShape flag(String member) {
    return with(member, Simple.FLAG);
  }

  /** Adds a signed integer of 64 bits. */
  public JsonShape integer(String member) {
    return with(member, Simple.INTEGER);
  }

  public JsonShape texts(String member) {
    return with(member, new ListOf(Simple.TEXT));
  }

  public JsonShape object(String member, JsonShape inside) {
    return with(member, new ObjectOf(inside, false));
  }

  /** Adds an object that is decoded on its own, see {@link ObjectOf#isSeparate}. */
  public JsonShape separate(String member, JsonShape inside) {
    return with(member, new ObjectOf(inside, true));
  }

  public JsonShape objects(String member, JsonShape each) {
    return with(member, new ListOf(new ObjectOf(each, false)));
  }

  /** Adds an object whose member names are data and whose values have a shape. */
  public JsonShape named(String member, JsonShape each) {
    return with(member, new MapOf(new ObjectOf(each, false)));
  }

  /** Returns the declared member of that name; null if there is none. */
  public Map.@Nullable Entry<String, JsonType> member(String given) {
    for (Map.Entry<String, JsonType> member : members.entrySet()) {
      if (member.getKey().equalsIgnoreCase(given)) {
        return member;
      }
    }
    return null;
  }
}
