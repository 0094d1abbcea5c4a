package io.defradb.json;

import io.defradb.json.JsonType.ListOf;
import io.defradb.json.JsonType.MapOf;
import io.defradb.json.JsonType.ObjectOf;
import io.defradb.json.JsonType.Simple;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * Declares the expected member names and types of a JSON input object, such as an HTTP request
 * body, so that the input can be validated and described. The names are case-insensitive. {@link
 * MemberCheck} rejects unknown members. Immutable.
 */
public final class JsonShape {

  private final String name;
  private final Map<String, JsonType> members;

  private final List<String> selectors;

  private JsonShape(String name, Map<String, JsonType> members, List<String> selectors) {
    this.selectors = selectors;
    this.name = name;
    this.members = members;
  }

  /**
   * Creates a shape without members.
   *
   * @param name the name of the objects in error messages
   */
  public static JsonShape of(String name) {
    return new JsonShape(name, Map.of(), List.of());
  }

  public String name() {
    return name;
  }

  /** Returns the names of the members, in the order of their declaration. */
  public List<String> names() {
    return List.copyOf(members.keySet());
  }

  /** Adds a member. */
  public JsonShape with(String member, JsonType type) {
    var more = new LinkedHashMap<>(members);
    more.put(member, type);
    return new JsonShape(name, more, selectors);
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

  /**
   * Names the members that select, narrow or protect. They may be omitted, but must not be null or
   * empty, or have such elements.
   */
  public JsonShape selecting(String... names) {
    return new JsonShape(name, members, List.of(names));
  }

  boolean isSelecting(String member) {
    return selectors.contains(member);
  }

  /** Returns whether the shape declares no members, because another reader knows them. */
  boolean isOpaque() {
    return members.isEmpty();
  }

  /** Returns the JSON Schema text of the objects. */
  public String schema() {
    var properties = new StringJoiner(",", "{\"type\":\"object\",\"properties\":{", "}}");
    members.forEach((member, type) -> properties.add('"' + member + "\":" + schema(type)));
    return properties.toString();
  }

  private static String schema(JsonType type) {
    return switch (type) {
      case ObjectOf object -> object.shape().schema();
      case ListOf(JsonType parts) -> "{\"type\":\"array\",\"items\":" + schema(parts) + "}";
      case MapOf(JsonType parts) ->
          "{\"type\":\"object\",\"additionalProperties\":" + schema(parts) + "}";
      case JsonType.Int _ -> schema(Simple.INTEGER);
      case Simple.ANY, Simple.RAW -> "{}";
      case Simple.TEXT -> "{\"type\":\"string\"}";
      case Simple.FLAG -> "{\"type\":\"boolean\"}";
      case Simple.NUMBER -> "{\"type\":\"number\"}";
      case Simple.INTEGER -> "{\"type\":\"integer\",\"format\":\"int64\"}";
      case Simple.OBJECT -> "{\"type\":\"object\",\"additionalProperties\":true}";
    };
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
