package io.defradb.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Provides typed getters (text, boolean, integer, list, map) for the members of a parsed JSON
 * object. Names match in any case, and the last one of repeated names wins. Absent and null members
 * have default values. Values of another type are converted, not refused; {@link JsonDecoder}
 * refuses them.
 */
public record JsonMembers(JsonNode object) {

  /** Returns a member; a missing node if there is none. */
  public JsonNode get(String name) {
    JsonNode found = MissingNode.getInstance();
    for (Map.Entry<String, JsonNode> member : object.properties()) {
      if (member.getKey().equalsIgnoreCase(name)) {
        found = member.getValue();
      }
    }
    return found;
  }

  public boolean isSet(String name) {
    JsonNode member = get(name);
    return !member.isMissingNode() && !member.isNull();
  }

  public String text(String name) {
    return get(name).asText("");
  }

  public @Nullable String textOrNull(String name) {
    return isSet(name) ? text(name) : null;
  }

  public boolean flag(String name) {
    return get(name).asBoolean();
  }

  public int integer(String name) {
    return get(name).asInt();
  }

  public List<String> texts(String name) {
    var texts = new ArrayList<String>();
    get(name).forEach(text -> texts.add(text.asText("")));
    return texts;
  }

  /** Returns the converted objects of a list. */
  public <T> List<T> list(String name, Function<JsonMembers, T> read) {
    var items = new ArrayList<T>();
    get(name).forEach(item -> items.add(read.apply(new JsonMembers(item))));
    return items;
  }

  /** Returns the converted objects of a map. */
  public <T> SortedMap<String, T> map(String name, Function<JsonMembers, T> read) {
    var map = new TreeMap<String, T>();
    get(name)
        .properties()
        .forEach(entry -> map.put(entry.getKey(), read.apply(new JsonMembers(entry.getValue()))));
    return map;
  }
}
