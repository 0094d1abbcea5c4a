package io.defradb.graphql.validation;

import io.defradb.graphql.schema.TypeDef;
import io.defradb.graphql.schema.TypeSystem;
import io.defradb.graphql.syntax.Document;
import io.defradb.graphql.syntax.FieldCollector;
import io.defradb.graphql.syntax.Literal;
import io.defradb.graphql.syntax.TypeRef;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Validates a parsed GraphQL request against the schema and returns the error messages. Use one
 * object per document.
 */
public final class Validator {
  private final TypeSystem types;
  private final Document document;
  private final @Nullable OverlappingFields overlappingFields;
  private final FragmentGraph graph;
  private final Messages messages = new Messages();
  private final Map<String, Document.Fragment> fragments = new LinkedHashMap<>();
  private final Map<Document.Definition, DefinitionValidator> walks = new IdentityHashMap<>();

  private Validator(TypeSystem types, Document document, int fieldsMax) {
    this.types = types;
    this.document = document;
    document.fragments().forEach(it -> fragments.putIfAbsent(it.name(), it));
    this.graph = new FragmentGraph(fragments);
    graph.cycles().forEach(messages::add);
    // Fields of fragments with cycles cannot be compared: they never end.
    boolean isFinite = messages.texts().isEmpty();
    this.overlappingFields =
        isFinite ? new OverlappingFields(new FieldCollector(document, fieldsMax)) : null;
  }

  /**
   * Returns the error messages, in the Go node's words; empty if the document is valid.
   *
   * @throws io.defradb.error.DefraException TOO_LARGE when validation meets more than {@code
   *     fieldsMax} fields
   */
  public static List<String> validate(TypeSystem types, Document document, int fieldsMax) {
    var validator = new Validator(types, document, fieldsMax);
    validator.run();
    return validator.messages.texts();
  }

  /** Returns the error messages for a single literal. */
  public static List<String> validate(TypeSystem types, TypeRef type, Literal literal) {
    return new LiteralCheck(types).errors(type, literal);
  }

  @SuppressWarnings("ReferenceEquality") // fragments with equal texts are distinct
  private void run() {
    for (Document.Fragment fragment : document.fragments()) {
      if (fragments.get(fragment.name()) != fragment) {
        messages.add("There can only be one fragment named \"" + fragment.name() + "\".");
      }
    }
    var operationNames = new HashSet<String>();
    int operationCount = document.operations().size();
    for (Document.Definition definition : document.definitions()) {
      var walk = new DefinitionValidator(types, fragments, overlappingFields, messages);
      walks.put(definition, walk);
      switch (definition) {
        case Document.Operation operation -> {
          checkNames(operation, operationNames, operationCount);
          checkOperation(operation, walk);
        }
        case Document.Fragment fragment -> checkFragment(fragment, walk);
      }
    }
    document.operations().forEach(this::checkVariables);
    checkUnusedFragments();
  }

  private void checkNames(Document.Operation operation, Set<String> names, int operationCount) {
    if (operation.name() == null && operationCount > 1) {
      messages.add("This anonymous operation must be the only defined operation.");
    }
    String name = operation.name() == null ? "" : operation.name();
    if (!names.add(name)) {
      messages.add("There can only be one operation named \"" + name + "\".");
    }
  }

  private void checkOperation(Document.Operation operation, DefinitionValidator walk) {
    var names = new HashSet<String>();
    for (Document.Variable variable : operation.variables()) {
      checkVariableDefinition(variable, walk);
      if (!names.add(variable.name())) {
        messages.add("There can only be one variable named \"" + variable.name() + "\".");
      }
    }
    walk.directives(operation.directives(), operation.kind().name());
    TypeDef.ObjectType root = types.root(operation.kind());
    walk.selections(operation.children(), root, TypeRef.named(root.name()));
  }

  private void checkVariableDefinition(Document.Variable variable, DefinitionValidator walk) {
    TypeDef type = types.base(variable.type());
    boolean isBareUnknown = type == null && variable.type() instanceof TypeRef.Named;
    if (type instanceof TypeDef.ObjectType || (type == null && !isBareUnknown)) {
      messages.add(
          "Variable \"$"
              + variable.name()
              + "\" cannot be non-input type \""
              + variable.type()
              + "\".");
    }
    if (type == null) {
      messages.add(walk.unknownType(variable.type().baseName()));
    }
    if (type == null || type instanceof TypeDef.ObjectType) {
      return;
    }
    if (variable.defaultValue() == null) {
      return;
    }
    if (variable.type() instanceof TypeRef.NonNull nonNull) {
      messages.add(
          "Variable \"$"
              + variable.name()
              + "\" of type \""
              + variable.type()
              + "\" is required and will not use the default value. Perhaps you meant to use type"
              + " \""
              + nonNull.inner()
              + "\".");
    }
    List<String> errors = new LiteralCheck(types).errors(variable.type(), variable.defaultValue());
    if (!errors.isEmpty()) {
      messages.add(
          "Variable \"$"
              + variable.name()
              + "\" has invalid default value: "
              + variable.defaultValue()
              + ".\n"
              + String.join("\n", errors));
    }
  }

  private void checkFragment(Document.Fragment fragment, DefinitionValidator walk) {
    walk.directives(fragment.directives(), "FRAGMENT_DEFINITION");
    TypeDef.ObjectType type = walk.condition(fragment.onType(), fragment.name());
    walk.selections(fragment.children(), type, TypeRef.named(fragment.onType()));
  }

  private DefinitionValidator walk(Document.Definition definition) {
    DefinitionValidator walk = walks.get(definition);
    if (walk == null) {
      throw new IllegalStateException("a definition was not validated");
    }
    return walk;
  }

  private void checkVariables(Document.Operation operation) {
    List<VariableUse> uses = new ArrayList<>(walk(operation).uses());
    for (Document.Fragment fragment : graph.reachable(operation.children())) {
      uses.addAll(walk(fragment).uses());
    }
    var defined = new HashMap<String, Document.Variable>();
    operation.variables().forEach(it -> defined.put(it.name(), it));
    var used = new HashSet<String>();
    for (VariableUse use : uses) {
      used.add(use.name());
      Document.Variable variable = defined.get(use.name());
      if (variable == null) {
        messages.add("Variable \"$" + use.name() + "\" is not defined" + by(operation));
      }
    }
    for (Document.Variable variable : operation.variables()) {
      if (!used.contains(variable.name())) {
        String in = operation.name() == null ? "." : " in operation \"" + operation.name() + "\".";
        messages.add("Variable \"$" + variable.name() + "\" is never used" + in);
      }
    }
    uses.forEach(use -> checkVariablePosition(use, defined.get(use.name())));
  }

  private static String by(Document.Operation operation) {
    return operation.name() == null ? "." : " by operation \"" + operation.name() + "\".";
  }

  private void checkVariablePosition(VariableUse use, Document.@Nullable Variable variable) {
    if (variable == null || use.expected() == null) {
      return;
    }
    boolean isKnown = types.base(variable.type()) != null;
    if (!isKnown && variable.type() instanceof TypeRef.Named) {
      return;
    }
    TypeRef effective =
        variable.defaultValue() == null ? variable.type() : variable.type().required();
    if (!use.accepts(effective)) {
      messages.add(
          "Variable \"$"
              + use.name()
              + "\" of type \""
              + (isKnown ? variable.type().toString() : withoutName(variable.type()))
              + "\" used in position expecting type \""
              + use.expected()
              + "\".");
    }
  }

  /** Returns how the Go node's errors show an unknown type: without its name, and often empty. */
  private static String withoutName(TypeRef type) {
    return switch (type) {
      case TypeRef.Named _, TypeRef.ListOf(TypeRef.Named _), TypeRef.NonNull(TypeRef.Named _) -> "";
      case TypeRef.ListOf(TypeRef element) -> "[" + withoutName(element) + "]";
      case TypeRef.NonNull(TypeRef inner) -> withoutName(inner) + "!";
    };
  }

  private void checkUnusedFragments() {
    var used = new HashSet<String>();
    for (Document.Operation operation : document.operations()) {
      graph.reachable(operation.children()).forEach(it -> used.add(it.name()));
    }
    for (String name : fragments.keySet()) {
      if (!used.contains(name)) {
        messages.add("Fragment \"" + name + "\" is never used.");
      }
    }
  }
}
