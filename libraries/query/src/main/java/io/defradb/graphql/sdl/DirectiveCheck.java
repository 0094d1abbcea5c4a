package io.defradb.graphql.sdl;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.schema.TypeDef;
import io.defradb.graphql.schema.TypeSystem;
import io.defradb.graphql.syntax.Literal;
import io.defradb.graphql.syntax.Node;
import io.defradb.graphql.syntax.SdlDocument;
import io.defradb.graphql.validation.LiteralCheck;
import io.defradb.graphql.validation.Suggestions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Validates the directives, such as {@code @index}, in a GraphQL schema (SDL) and reports all
 * errors, one per line.
 */
final class DirectiveCheck {
  private static final int REPORTED_MAX = 100;

  /** Directives with one value, so that a repetition would be ignored. */
  private static final Set<String> SINGLE =
      Set.of(
          "constraints",
          "crdt",
          "decimal",
          "default",
          "deprecated",
          "generated",
          "key",
          "permission",
          "policy",
          "relation");

  /** Directives whose readers would ignore a null argument. */
  private static final Set<String> NULL_TURNS_OFF =
      Set.of("branchable", "constraints", "crdt", "embedding", "materialized");

  private static final String DEFAULT_HINT =
      " That is the form of DefraDB 1.x; this node follows v0.19, where the argument depends on the type: string, bool, int, float, dateTime, json or blob.";

  private final TypeSystem own;

  private final List<String> errors = new ArrayList<>();

  private DirectiveCheck(TypeSystem own) {
    this.own = own;
  }

  /**
   * Throws INVALID_SCHEMA when a directive is unknown, misplaced or has invalid arguments.
   *
   * @param own the types and directives that do not depend on collections
   */
  static void check(TypeSystem own, SdlDocument document) {
    var check = new DirectiveCheck(own);
    document.types().forEach(check::type);
    document.extensions().forEach(check::type);
    if (!check.errors.isEmpty()) {
      throw new DefraException(ErrorCode.INVALID_SCHEMA, String.join("\n", check.errors));
    }
  }

  private void type(SdlDocument.Type type) {
    all(type.directives(), type.isInterface() ? "INTERFACE" : "OBJECT", type.name());
    for (SdlDocument.Field field : type.fields()) {
      all(field.directives(), "FIELD_DEFINITION", field.place(type.name()));
    }
  }

  private void all(List<Node.Directive> directives, String location, String place) {
    var seen = new HashSet<String>();
    for (Node.Directive directive : directives) {
      TypeDef.Directive known = own.sdlDirective(directive.name());
      if (known == null) {
        report("Unknown directive \"" + directive.name() + "\". Place: " + place);
        continue;
      }
      if (!known.places().contains(location)) {
        report(
            "Directive \""
                + directive.name()
                + "\" may not be used on "
                + location
                + ". Place: "
                + place);
      }
      if (!seen.add(directive.name()) && SINGLE.contains(directive.name())) {
        report(
            "Directive \"" + directive.name() + "\" can be used only once here. Place: " + place);
      }
      arguments(directive, known, place);
    }
  }

  private void arguments(Node.Directive directive, TypeDef.Directive known, String place) {
    var literals =
        new LiteralCheck(
            own, directive.name().equals("default") ? Long.MAX_VALUE : Integer.MAX_VALUE);
    var names = new HashSet<String>();
    for (Node.Argument argument : directive.arguments()) {
      TypeDef.Input input = known.arguments().get(argument.name());
      List<String> invalid =
          input == null ? List.of() : literals.errors(input.type(), argument.value());
      if (input == null) {
        report(
            "Unknown argument \""
                + argument.name()
                + "\" on directive \"@"
                + directive.name()
                + "\"."
                + (directive.name().equals("default") && argument.name().equals("value")
                    ? DEFAULT_HINT
                    : Suggestions.didYouMean(argument.name(), known.arguments().keySet()))
                + " Place: "
                + place);
      } else if (!invalid.isEmpty()) {
        report(
            "Argument \""
                + argument.name()
                + "\" has invalid value "
                + argument.value()
                + ".\n"
                + String.join("\n", invalid));
      }
      if (argument.value() instanceof Literal.Null && NULL_TURNS_OFF.contains(directive.name())) {
        report(
            "Argument \""
                + argument.name()
                + "\" of directive \"@"
                + directive.name()
                + "\" must not be null. Place: "
                + place);
      }
      if (!names.add(argument.name())) {
        report("There can be only one argument named \"" + argument.name() + "\".");
      }
    }
  }

  private void report(String error) {
    if (errors.size() < REPORTED_MAX) {
      errors.add(error);
    }
  }
}
