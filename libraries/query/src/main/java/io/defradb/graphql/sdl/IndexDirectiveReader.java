package io.defradb.graphql.sdl;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.syntax.Literal;
import io.defradb.graphql.syntax.Node;
import io.defradb.schema.IndexDescription.IndexedField;
import io.defradb.schema.IndexRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Parses the {@code @index} directive in a GraphQL schema (SDL) into a request to create a
 * secondary index.
 */
final class IndexDirectiveReader {
  private static final Map<String, Class<? extends Literal>> ARGUMENTS =
      Map.of(
          "name", Literal.Text.class,
          "unique", Literal.Bool.class,
          "direction", Literal.EnumValue.class,
          "includes", Literal.ListValue.class);
  private static final Map<String, Class<? extends Literal>> FIELD_ARGUMENTS =
      Map.of("field", Literal.Text.class, "direction", Literal.EnumValue.class);

  private IndexDirectiveReader() {}

  /**
   * Requires an exact literal kind. This is stricter than GraphQL: null and a single value in place
   * of a list are rejected.
   */
  private static <T extends Literal> T require(Literal value, @Nullable Class<T> kind) {
    if (kind == null || !kind.isInstance(value)) {
      throw new DefraException(ErrorCode.INVALID_SCHEMA, "index with invalid argument");
    }
    return kind.cast(value);
  }

  /**
   * Parses the directive.
   *
   * @param fieldName name of the annotated field; null if the directive is on a type
   */
  static IndexRequest read(Node.Directive directive, @Nullable String fieldName) {
    directive.arguments().forEach(it -> require(it.value(), ARGUMENTS.get(it.name())));
    String name = SdlReader.text(directive, "name");
    if (directive.argument("name") != null && !IndexRequest.isName(name)) {
      throw new DefraException(ErrorCode.INVALID_SCHEMA, "index with invalid name", "Name", name);
    }
    boolean isDescending = isDescending(directive.argument("direction"), false);
    List<IndexedField> fields = new ArrayList<>();
    if (directive.argument("includes") instanceof Literal.ListValue includes) {
      includes.values().forEach(item -> fields.add(field(item, isDescending)));
    }
    if (fieldName != null && fields.stream().noneMatch(field -> field.name().equals(fieldName))) {
      fields.addFirst(new IndexedField(fieldName, isDescending));
    }
    if (fields.isEmpty()) {
      throw new DefraException(ErrorCode.INVALID_SCHEMA, "index missing fields");
    }
    return new IndexRequest(name, fields, Literal.TRUE.equals(directive.argument("unique")));
  }

  private static IndexedField field(Literal item, boolean isDescendingByDefault) {
    String name = "";
    Literal direction = null;
    for (Literal.Member member : require(item, Literal.ObjectValue.class).members()) {
      require(member.value(), FIELD_ARGUMENTS.get(member.name()));
      if (member.value() instanceof Literal.Text(String text)) {
        name = text;
      } else {
        direction = member.value();
      }
    }
    return new IndexedField(name, isDescending(direction, isDescendingByDefault));
  }

  private static boolean isDescending(@Nullable Literal direction, boolean byDefault) {
    return direction == null ? byDefault : direction.equals(new Literal.EnumValue("DESC"));
  }
}
