package io.defradb.http.body;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.json.JsonShape;
import io.defradb.json.JsonType;
import io.defradb.json.JsonType.Simple;
import io.defradb.json.Selector;
import java.lang.reflect.Type;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * Derives the shape of a request from its record, so that all routes reject the same mistakes with
 * the same messages.
 */
public final class RecordShapes {
  private static final Map<Class<?>, JsonType> SIMPLE =
      Map.of(
          String.class, Simple.TEXT,
          boolean.class, Simple.FLAG,
          long.class, Simple.INTEGER,
          Long.class, Simple.INTEGER,
          ObjectNode.class, Simple.OBJECT,
          JsonNode.class, Simple.ANY);

  private static final ClassValue<JsonShape> SHAPES =
      new ClassValue<>() {
        @Override
        protected JsonShape computeValue(Class<?> record) {
          List<BodyField> fields = BodyField.of(record);
          JsonShape shape = JsonShape.of("http." + BodyField.uncapitalize(record.getSimpleName()));
          for (BodyField field : fields) {
            shape = shape.with(field.name(), type(field.type()));
          }
          return shape.selecting(
              fields.stream()
                  .filter(field -> field.has(Selector.class))
                  .map(BodyField::name)
                  .toArray(String[]::new));
        }
      };

  private RecordShapes() {}

  public static JsonShape of(Class<? extends Record> record) {
    return SHAPES.get(record);
  }

  private static JsonType type(Type type) {
    Class<?> raw = BodyField.classOf(type);
    if (Collection.class.isAssignableFrom(raw)) {
      return new JsonType.ListOf(type(BodyField.contentOf(type)));
    }
    if (Map.class.isAssignableFrom(raw)) {
      return new JsonType.MapOf(type(BodyField.contentOf(type)));
    }
    JsonType simple = SIMPLE.get(raw);
    return simple == null ? new JsonType.ObjectOf(SHAPES.get(raw), true) : simple;
  }
}
