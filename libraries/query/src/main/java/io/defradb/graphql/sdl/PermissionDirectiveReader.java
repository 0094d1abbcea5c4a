package io.defradb.graphql.sdl;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.syntax.Node;
import io.defradb.graphql.syntax.SdlDocument;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.FieldPolicy;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads the directive {@code @permission} of a type's fields. */
final class PermissionDirectiveReader {
  private PermissionDirectiveReader() {}

  /**
   * Returns a type's policy together with the policies of its fields. The policy of an extension
   * has an empty ID and resource, because the existing type names them.
   */
  static CollectionVersion.@Nullable Policy read(
      SdlDocument.Type type, CollectionVersion.@Nullable Policy link, boolean isExtension) {
    Map<String, FieldPolicy> fields = new HashMap<>();
    for (SdlDocument.Field field : type.fields()) {
      for (Node.Directive directive : field.directives()) {
        if (directive.name().equals("permission")) {
          if (link == null && !isExtension) {
            throw invalid("needs a type with @policy", field.place(type.name()));
          }
          fields.put(field.name(), read(directive, field.place(type.name())));
        }
      }
    }
    if (fields.isEmpty()) {
      return link;
    }
    return link == null ? new CollectionVersion.Policy("", "", fields) : link.withFields(fields);
  }

  private static FieldPolicy read(Node.Directive directive, String place) {
    if (directive.arguments().isEmpty()
        || directive.arguments().stream()
            .anyMatch(it -> SdlReader.text(directive, it.name()).isEmpty())) {
      throw invalid("needs the name of a permission in read, update or both", place);
    }
    String read = SdlReader.text(directive, "read");
    String update = SdlReader.text(directive, "update");
    return new FieldPolicy(read, update.isEmpty() ? read : update);
  }

  private static DefraException invalid(String text, String place) {
    return new DefraException(ErrorCode.INVALID_SCHEMA, "@permission " + text, "Place", place);
  }
}
