package io.defradb.graphql.sdl;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.syntax.Node;
import io.defradb.graphql.syntax.SdlDocument;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Merges the {@code extend type} definitions of a GraphQL schema (SDL) into the types that they
 * extend, and validates extensions of existing collections.
 */
final class TypeExtensions {
  /** Directives that are valid for new fields of an existing type. */
  private static final Set<String> ALLOWED_LATER =
      Set.of(
          "constraints",
          "crdt",
          "decimal",
          "default",
          "deprecated",
          "generated",
          "index",
          "key",
          "logical",
          "permission",
          "primary",
          "relation");

  private TypeExtensions() {}

  /** Merges extensions into the types that they extend in the same text, and with each other. */
  static SdlDocument join(SdlDocument document) {
    if (document.extensions().isEmpty()) {
      return document;
    }
    Map<String, SdlDocument.Type> extensions = new LinkedHashMap<>();
    document.extensions().forEach(it -> extensions.merge(it.name(), it, TypeExtensions::join));
    var types = new ArrayList<SdlDocument.Type>(document.types().size());
    for (SdlDocument.Type type : document.types()) {
      SdlDocument.Type extension = extensions.remove(type.name());
      types.add(extension == null ? type : join(type, extension));
    }
    return new SdlDocument(types, new ArrayList<>(extensions.values()), document.declarations());
  }

  private static SdlDocument.Type join(SdlDocument.Type type, SdlDocument.Type extension) {
    return new SdlDocument.Type(
        type.name(),
        type.isInterface(),
        joined(type.directives(), extension.directives()),
        joined(type.fields(), extension.fields()));
  }

  private static <T> List<T> joined(List<T> first, List<T> second) {
    var joined = new ArrayList<T>(first);
    joined.addAll(second);
    return joined;
  }

  /** Returns the fields with {@code @deprecated} and at most a default, as {@code Type.field}. */
  static Set<String> marks(List<SdlDocument.Type> extensions) {
    Set<String> marks = new HashSet<>();
    for (SdlDocument.Type type : extensions) {
      for (SdlDocument.Field field : type.fields()) {
        List<String> directives =
            field.directives().stream()
                .map(Node.Directive::name)
                .filter(it -> !it.equals("default"))
                .toList();
        if (directives.equals(List.of("deprecated"))) {
          marks.add(type.name() + "." + field.name());
        }
      }
    }
    return marks;
  }

  /** Throws INVALID_SCHEMA for additions that an existing type cannot get. */
  static void check(List<SdlDocument.Type> extensions) {
    for (SdlDocument.Type type : extensions) {
      check(
          type.directives(),
          Set.of("decimal", "generated", "index", "key", "logical"),
          type.name());
      for (SdlDocument.Field field : type.fields()) {
        check(field.directives(), ALLOWED_LATER, type.name() + "." + field.name());
      }
    }
  }

  private static void check(List<Node.Directive> directives, Set<String> allowed, String place) {
    for (Node.Directive directive : directives) {
      if (!allowed.contains(directive.name())) {
        throw new DefraException(
            ErrorCode.INVALID_SCHEMA,
            "@" + directive.name() + " cannot be added to an existing type",
            "Place",
            place);
      }
    }
  }
}
