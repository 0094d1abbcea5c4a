package io.defradb.graphql.schema;

import static io.defradb.graphql.schema.TypeBuilders.enumOf;
import static io.defradb.graphql.schema.TypeBuilders.input;
import static io.defradb.graphql.schema.TypeBuilders.inputObject;
import static io.defradb.graphql.schema.TypeBuilders.inputs;
import static io.defradb.graphql.schema.TypeBuilders.list;
import static io.defradb.graphql.schema.TypeBuilders.named;

import io.defradb.graphql.syntax.TypeRef;
import io.defradb.schema.CollectionField;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Defines the built-in part of the GraphQL schema: the scalars, enums, input types and directives
 * that do not depend on any collection.
 */
final class BaseTypes {
  private static final List<String> ON_FIELD = List.of("FIELD_DEFINITION");
  private static final List<String> ON_OBJECT = List.of("OBJECT");

  private BaseTypes() {}

  static List<TypeDef> types(boolean hasCollections) {
    var types = new ArrayList<TypeDef>();
    types.add(new TypeDef.ScalarType("Blob", "Bytes, as hexadecimal digits."));
    types.add(new TypeDef.ScalarType("Boolean", "True or false."));
    types.add(new TypeDef.ScalarType("DateTime", "A point in time as RFC 3339 writes it."));
    types.add(new TypeDef.ScalarType("Float", "A number of double precision."));
    types.add(new TypeDef.ScalarType("Float32", "A number of single precision."));
    types.add(new TypeDef.ScalarType("Float64", "A number of double precision."));
    types.add(new TypeDef.ScalarType("ID", "The identity of something, as text."));
    types.add(new TypeDef.ScalarType("Int", "A 64-bit integer."));
    types.add(new TypeDef.ScalarType("JSON", "Any JSON value."));
    types.add(new TypeDef.ScalarType("String", "Text."));
    types.add(
        enumOf(
            "Ordering", "",
            "ASC", "From the least to the greatest; null is the least.",
            "DESC", "From the greatest to the least; null is the least."));
    types.add(
        enumOf(
            "CRDTType",
            "How concurrent changes of a field are merged.",
            "lww",
            "Of concurrent writes, the one with more writes before it wins, then the greater value.",
            "pcounter",
            "A counter that only grows.",
            "pncounter",
            "A counter that grows and shrinks."));
    types.add(
        enumOf(
            "ExplainType",
            "How a request is explained.",
            "simple",
            "The plan and its attributes.",
            "execute",
            "The plan after it ran, with counts.",
            "debug",
            "The plan in full, without attributes.",
            "analyze",
            "The operators that really ran, with rows, indexes and times."));
    types.add(
        inputObject(
            "IndexField",
            "A field of an index.",
            input("field", "", named("String")),
            input("direction", "", named("Ordering"))));
    types.addAll(OperatorTypes.base());
    types.addAll(CommitTypes.types(hasCollections));
    return types;
  }

  /** Returns the Go node's directives in its order, then those of the GraphQL specification. */
  static List<TypeDef.Directive> directives() {
    return List.of(
        new TypeDef.Directive(
            "crdt",
            "Says how concurrent changes of a field are merged.",
            ON_FIELD,
            inputs(input("type", "", named("CRDTType")))),
        new TypeDef.Directive(
            "default", "The value of a field that is not given.", ON_FIELD, defaults()),
        new TypeDef.Directive(
            "explain",
            "Answers how a request is run.",
            List.of("QUERY", "MUTATION"),
            inputs(input("type", "", named("ExplainType")))),
        new TypeDef.Directive(
            "policy",
            "Links a collection to a policy of access.",
            ON_OBJECT,
            inputs(input("id", "", named("String")), input("resource", "", named("String")))),
        new TypeDef.Directive(
            "index",
            "Indexes a field or several.",
            List.of("OBJECT", "FIELD_DEFINITION"),
            index(),
            true),
        new TypeDef.Directive(
            "primary", "The side of a relation that holds the key.", ON_FIELD, Map.of()),
        new TypeDef.Directive(
            "relation",
            "Names a relation.",
            ON_FIELD,
            inputs(input("name", "The same on both sides.", named("String")))),
        new TypeDef.Directive(
            "materialized",
            "Whether a view keeps its results.",
            ON_OBJECT,
            inputs(input("if", "", named("Boolean")))),
        new TypeDef.Directive(
            "branchable",
            "Gives a collection a history of its own.",
            ON_OBJECT,
            inputs(input("if", "", named("Boolean")))),
        new TypeDef.Directive(
            "embedding", "Computes a vector from other fields.", ON_FIELD, embedding()),
        new TypeDef.Directive(
            "constraints",
            "Limits the values of a field.",
            ON_FIELD,
            inputs(input("size", "The exact length of an array.", named("Int")))),
        condition("include", "Selects a field or fragment only if the condition is true."),
        condition("skip", "Omits a field or fragment if the condition is true."),
        new TypeDef.Directive(
            "deprecated",
            "Marks a field that clients should no longer use.",
            ON_FIELD,
            inputs(
                new TypeDef.Input(
                    "reason",
                    "What to use instead.",
                    named("String"),
                    '"' + CollectionField.DEFAULT_DEPRECATION + '"'))));
  }

  private static TypeDef.Directive condition(String name, String description) {
    return new TypeDef.Directive(
        name,
        description,
        List.of("FIELD", "FRAGMENT_SPREAD", "INLINE_FRAGMENT"),
        inputs(input("if", "The condition.", named("Boolean").required())));
  }

  static TypeDef.Directive identityDirective(String name) {
    return new TypeDef.Directive(
        name,
        "Declares the identity of documents or of numbers.",
        List.of("OBJECT", "FIELD_DEFINITION"),
        inputs(input("fields", "", new TypeRef.ListOf(named("String")))));
  }

  static TypeDef.Directive logicalDirective() {
    return new TypeDef.Directive(
        "logical",
        "Declares the SQL type of a field's values.",
        List.of("OBJECT", "FIELD_DEFINITION"),
        inputs(input("field", "", named("String")), input("type", "", named("String"))));
  }

  static TypeDef.Directive permissionDirective() {
    return new TypeDef.Directive(
        "permission",
        "Names the permissions that are needed to read and update a field.",
        List.of("FIELD_DEFINITION"),
        inputs(input("read", "", named("String")), input("update", "", named("String"))));
  }

  private static Map<String, TypeDef.Input> defaults() {
    return inputs(
        input("blob", "", named("Blob")),
        input("bool", "", named("Boolean")),
        input("dateTime", "", named("DateTime")),
        input("float", "", named("Float")),
        input("float32", "", named("Float32")),
        input("float64", "", named("Float64")),
        input("int", "", named("Int")),
        input("json", "", named("JSON")),
        input("string", "", named("String")));
  }

  private static Map<String, TypeDef.Input> embedding() {
    return inputs(
        input("fields", "The fields it is computed from.", list("String")),
        input("model", "The model of the provider.", named("String")),
        input("provider", "Who computes it.", named("String")),
        input("template", "How the text for the model is put together.", named("String")),
        input("url", "Where the provider is.", named("String")));
  }

  private static Map<String, TypeDef.Input> index() {
    return inputs(
        input("direction", "The direction of fields that name none.", named("Ordering")),
        input("includes", "The fields that are indexed.", list("IndexField")),
        input("name", "The name of the index.", named("String")),
        input("unique", "Whether no two documents may share the values.", named("Boolean")));
  }
}
