package io.defradb.graphql.validation;

import io.defradb.graphql.schema.TypeDef;
import io.defradb.graphql.schema.TypeSystem;
import io.defradb.graphql.syntax.Document;
import io.defradb.graphql.syntax.Literal;
import io.defradb.graphql.syntax.Node;
import io.defradb.graphql.syntax.TypeRef;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Validates one operation or fragment of a GraphQL request against the schema and reports errors in
 * the order of the text. It also records where variables are used. Recursion is as deep as the
 * text, which the parser limits.
 */
final class DefinitionValidator {
  private final TypeSystem types;
  private final LiteralCheck literals;
  private final Map<String, Document.Fragment> fragments;
  private final @Nullable OverlappingFields overlappingFields;
  private final Messages messages;

  private final List<VariableUse> uses = new ArrayList<>();

  /**
   * Creates a validator.
   *
   * @param overlappingFields finds conflicting fields; null to skip this check
   */
  DefinitionValidator(
      TypeSystem types,
      Map<String, Document.Fragment> fragments,
      @Nullable OverlappingFields overlappingFields,
      Messages messages) {
    this.types = types;
    this.literals = new LiteralCheck(types);
    this.fragments = fragments;
    this.overlappingFields = overlappingFields;
    this.messages = messages;
  }

  List<VariableUse> uses() {
    return uses;
  }

  /**
   * Validates a selection set.
   *
   * @param parent type of the selected object; null if unknown, which disables the check of fields
   */
  void selections(List<Node> nodes, TypeDef.@Nullable ObjectType parent, TypeRef shownAs) {
    if (overlappingFields != null) {
      overlappingFields.within(nodes).forEach(messages::add);
    }
    for (Node node : nodes) {
      switch (node) {
        case Node.Field field -> field(field, parent);
        case Node.Spread spread -> spread(spread, parent);
        case Node.Inline inline -> inline(inline, parent, shownAs);
      }
    }
  }

  void directives(List<Node.Directive> directives, String place) {
    Set<String> conditions = new HashSet<>();
    for (Node.Directive directive : directives) {
      TypeDef.Directive known = types.directive(directive.name());
      if (known == null) {
        messages.add("Unknown directive \"" + directive.name() + "\".");
      } else if (!known.places().contains(place)) {
        messages.add("Directive \"" + directive.name() + "\" may not be used on " + place + ".");
      } else if (directive.name().equals("include") || directive.name().equals("skip")) {
        requireCondition(directive, conditions);
      }
      arguments(
          directive.arguments(),
          known == null ? null : known.arguments(),
          "directive \"@" + directive.name() + "\".");
    }
  }

  private void requireCondition(Node.Directive directive, Set<String> seen) {
    String subject = "Directive \"@" + directive.name() + "\"";
    if (directive.argument("if") == null) {
      messages.add(subject + " argument \"if\" of type \"Boolean!\" is required but not provided.");
    }
    if (!seen.add(directive.name())) {
      messages.add(subject + " can be used only once here.");
    }
  }

  private void field(Node.Field field, TypeDef.@Nullable ObjectType parent) {
    TypeDef.Field known = parent == null ? null : types.field(parent, field.name());
    if (parent != null && known == null) {
      messages.add(
          "Cannot query field \""
              + field.name()
              + "\" on type \""
              + parent.name()
              + "\"."
              + OtherSpellings.hintOrSimilar(field.name(), shown(parent)));
    }
    TypeDef.ObjectType answered = null;
    if (known != null) {
      answered = types.base(known.type()) instanceof TypeDef.ObjectType object ? object : null;
      children(field, known, answered);
    }
    arguments(
        field.arguments(),
        known == null ? null : known.arguments(),
        "field \""
            + field.name()
            + "\" of type \""
            + (parent == null ? "" : parent.name())
            + "\".");
    directives(field.directives(), "FIELD");
    if (field.children() != null) {
      TypeRef shownAs = known == null ? TypeRef.named("") : known.type();
      selections(field.children(), answered, shownAs);
    }
    if (known != null) {
      required(field, known);
    }
  }

  private static Collection<String> shown(TypeDef.ObjectType parent) {
    return parent.fields().values().stream()
        .filter(it -> !it.isHidden())
        .map(TypeDef.Field::name)
        .toList();
  }

  private void children(
      Node.Field field, TypeDef.Field known, TypeDef.@Nullable ObjectType answered) {
    boolean isLeaf = answered == null;
    if (isLeaf != (field.children() == null)) {
      String must = isLeaf ? "must not" : "must";
      messages.add(
          "Field \""
              + field.name()
              + "\" of type \""
              + known.type()
              + "\" "
              + must
              + " have a sub selection.");
    }
  }

  private void required(Node.Field field, TypeDef.Field known) {
    for (TypeDef.Input argument : known.arguments().values()) {
      if (argument.type() instanceof TypeRef.NonNull && field.argument(argument.name()) == null) {
        messages.add(
            "Field \""
                + field.name()
                + "\" argument \""
                + argument.name()
                + "\" of type \""
                + argument.type()
                + "\" is required but not provided.");
      }
    }
  }

  /**
   * Validates arguments.
   *
   * @param known the defined arguments; null if unknown
   */
  private void arguments(
      List<Node.Argument> arguments, @Nullable Map<String, TypeDef.Input> known, String place) {
    Set<String> names = new HashSet<>();
    for (Node.Argument argument : arguments) {
      TypeDef.Input input = known == null ? null : known.get(argument.name());
      if (input != null) {
        List<String> errors = literals.errors(input.type(), argument.value());
        if (!errors.isEmpty()) {
          messages.add(
              "Argument \""
                  + argument.name()
                  + "\" has invalid value "
                  + argument.value()
                  + ".\n"
                  + String.join("\n", errors));
        }
      } else if (known != null) {
        messages.add(
            "Unknown argument \""
                + argument.name()
                + "\" on "
                + place
                + OtherSpellings.hintOrSimilar(argument.name(), known.keySet()));
      }
      if (!names.add(argument.name())) {
        messages.add("There can be only one argument named \"" + argument.name() + "\".");
      }
      if (input != null
          && argument.name().equals("docID")
          && input.type() instanceof TypeRef.ListOf
          && argument.value() instanceof Literal.Variable variable) {
        uses.add(new VariableUse(variable.name(), input.type(), VariableUse.Position.DOC_IDS));
      } else {
        literal(argument.value(), input == null ? null : input.type());
      }
    }
  }

  /** Records variables and reports duplicate members. */
  private void literal(Literal literal, @Nullable TypeRef expected) {
    switch (literal) {
      case Literal.Variable(String name) ->
          uses.add(new VariableUse(name, expected, VariableUse.Position.OTHER));
      case Literal.ListValue(var items) -> {
        TypeRef inner = expected instanceof TypeRef.NonNull nonNull ? nonNull.inner() : expected;
        TypeRef element = inner instanceof TypeRef.ListOf list ? list.element() : null;
        items.forEach(it -> literal(it, element));
      }
      case Literal.ObjectValue(var members) ->
          members(members, expected == null ? null : types.base(expected));
      default -> {}
    }
  }

  private void members(List<Literal.Member> members, @Nullable TypeDef type) {
    Set<String> names = new HashSet<>();
    for (Literal.Member member : members) {
      if (!names.add(member.name())) {
        messages.add("There can be only one input field named \"" + member.name() + "\".");
      }
      TypeDef.Input input =
          type instanceof TypeDef.InputType inputType
              ? inputType.fields().get(member.name())
              : null;
      if (input != null
          && type instanceof TypeDef.InputType selector
          && Scalars.isSimilarity(selector)
          && input.type().baseName().startsWith("Float")
          && member.value() instanceof Literal.Variable(String vector)) {
        uses.add(new VariableUse(vector, input.type(), VariableUse.Position.VECTOR));
      } else {
        literal(member.value(), input == null ? null : input.type());
      }
    }
  }

  private void spread(Node.Spread spread, TypeDef.@Nullable ObjectType parent) {
    directives(spread.directives(), "FRAGMENT_SPREAD");
    Document.Fragment fragment = fragments.get(spread.fragment());
    if (fragment == null) {
      messages.add("Unknown fragment \"" + spread.fragment() + "\".");
      return;
    }
    boolean isObject = types.type(fragment.onType()) instanceof TypeDef.ObjectType;
    if (parent != null && isObject && !fragment.onType().equals(parent.name())) {
      messages.add(
          "Fragment \""
              + spread.fragment()
              + "\" cannot be spread here as objects of type \""
              + parent.name()
              + "\" can never be of type \""
              + fragment.onType()
              + "\".");
    }
  }

  /**
   * Validates an inline fragment. As in the Go node, a fragment with neither a type condition nor a
   * directive cannot be used on a list of objects.
   */
  private void inline(Node.Inline inline, TypeDef.@Nullable ObjectType parent, TypeRef shownAs) {
    directives(inline.directives(), "INLINE_FRAGMENT");
    String onType = inline.onType();
    if (onType == null) {
      if (parent != null && inline.directives().isEmpty() && shownAs.toString().startsWith("[")) {
        messages.add(cannotSpread(parent.name(), shownAs.toString()));
      }
      selections(inline.children(), parent, shownAs);
      return;
    }
    TypeDef.ObjectType narrowed = condition(onType, null);
    if (parent != null && narrowed != null && !narrowed.name().equals(parent.name())) {
      messages.add(cannotSpread(parent.name(), onType));
    }
    selections(inline.children(), narrowed, TypeRef.named(onType));
  }

  private static String cannotSpread(String parent, String fragment) {
    return "Fragment cannot be spread here as objects of type \""
        + parent
        + "\" can never be of type \""
        + fragment
        + "\".";
  }

  /**
   * Returns the object type of a fragment; reports any other type.
   *
   * @param fragment name of the fragment; null for an inline one
   */
  TypeDef.@Nullable ObjectType condition(String onType, @Nullable String fragment) {
    TypeDef type = types.type(onType);
    if (type == null) {
      messages.add(unknownType(onType));
    } else if (!(type instanceof TypeDef.ObjectType)) {
      String which = fragment == null ? "Fragment" : "Fragment \"" + fragment + "\"";
      messages.add(which + " cannot condition on non composite type \"" + onType + "\".");
    }
    return type instanceof TypeDef.ObjectType object ? object : null;
  }

  String unknownType(String name) {
    return "Unknown type \""
        + name
        + "\"."
        + Suggestions.didYouMean(name, types.types().stream().map(TypeDef::name).toList());
  }
}
