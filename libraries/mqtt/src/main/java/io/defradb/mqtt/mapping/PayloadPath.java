package io.defradb.mqtt.mapping;

import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Finds values in parsed JSON by paths such as {@code ENERGY.Power} or {@code channels.0.name}. */
final class PayloadPath {
  private PayloadPath() {}

  /** Passes the value at a path to {@code found}, if it exists. A name may contain dots. */
  static void visit(@Nullable Object json, String path, Consumer<@Nullable Object> found) {
    if (has(json, path)) {
      found.accept(get(json, path));
      return;
    }
    for (int dot = path.indexOf('.'); dot >= 0; dot = path.indexOf('.', dot + 1)) {
      String name = path.substring(0, dot);
      if (has(json, name)) {
        visit(get(json, name), path.substring(dot + 1), found);
        return;
      }
    }
  }

  private static boolean has(@Nullable Object json, String name) {
    return json instanceof List<?> items
        ? name.matches("\\d{1,6}") && Integer.parseInt(name) < items.size()
        : json instanceof Map<?, ?> properties && properties.containsKey(name);
  }

  private static @Nullable Object get(@Nullable Object json, String name) {
    return json instanceof List<?> items
        ? items.get(Integer.parseInt(name))
        : json instanceof Map<?, ?> properties ? properties.get(name) : null;
  }
}
