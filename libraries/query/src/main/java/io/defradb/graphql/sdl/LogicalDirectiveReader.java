package io.defradb.graphql.sdl;

import io.defradb.document.LogicalType;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.syntax.Node;
import io.defradb.graphql.syntax.SdlDocument;
import io.defradb.schema.LogicalTypes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads the directive {@code @logical} of a type and of its fields. */
final class LogicalDirectiveReader {
  private LogicalDirectiveReader() {}

  static LogicalTypes read(SdlDocument.Type type) {
    Map<String, LogicalType> types = new HashMap<>();
    for (Node.Directive directive : own(type.directives())) {
      String field = SdlReader.text(directive, "field");
      if (field.isEmpty()) {
        throw invalid(
            "on a type needs a field, as in (field: \"born\", type: \"date\")", type.name());
      }
      add(types, type, field, directive);
    }
    for (SdlDocument.Field field : type.fields()) {
      for (Node.Directive directive : own(field.directives())) {
        if (directive.argument("field") != null) {
          throw invalid("on a field takes only a type", field.place(type.name()));
        }
        add(types, type, field.name(), directive);
      }
    }
    return new LogicalTypes(types);
  }

  private static List<Node.Directive> own(List<Node.Directive> directives) {
    return directives.stream().filter(it -> it.name().equals("logical")).toList();
  }

  private static void add(
      Map<String, LogicalType> types,
      SdlDocument.Type type,
      String field,
      Node.Directive directive) {
    String place = type.name() + "." + field;
    if (types.containsKey(field)) {
      throw invalid("can be used only once for a field", place);
    }
    try {
      types.put(field, LogicalType.parse(SdlReader.text(directive, "type")));
    } catch (DefraException e) {
      throw e.with("Place", place);
    }
  }

  private static DefraException invalid(String text, String place) {
    return new DefraException(ErrorCode.INVALID_SCHEMA, "@logical " + text, "Place", place);
  }
}
