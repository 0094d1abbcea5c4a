package io.defradb.graphql.sdl;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.error.DefraException;
import io.defradb.schema.draft.NewCollections;
import io.defradb.schema.rule.PolicyCheck;
import io.defradb.schema.rule.SchemaValidator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Error texts for invalid SDL begin with those of the reference (DefraDB v0.19.0). */
class SdlFaultsTest {

  static Stream<Arguments> faults() {
    return Stream.of(
        of(
            "type A { x: Nope }",
            "no type found for given name. Field: x, Kind: Nope, Place: A.x, Remedy: add that type, or use Boolean, Int, Float, String, DateTime, Blob, JSON or ID"),
        of(
            "type A {\n  w: Int\n  x: String!\n}",
            "NonNull fields are not currently supported. Place: A.x (line 3), Remedy: remove the ! after the type, every field is optional"),
        of(
            "type A { x: [DateTime] }",
            "no type found for given name. Field: x, Kind: [DateTime], Place: A.x, Remedy: there are no lists of DateTime, use [String] or JSON"),
        of(
            "type A { x: Int @primary }",
            "@primary is for relations only. Place: A.x (line 1), Remedy: for unique values, use @index(unique: true)"),
        of(
            "type A { x: ID @relation(name: \"r\") }",
            "@relation is for relations only. Place: A.x (line 1), Remedy: remove it"),
        of(
            "type A { a: A as: [A] @primary }",
            "a list cannot be the primary side of a relation. Place: A.as (line 1), Remedy: remove @primary, the single side stores the link"),
        of(
            "type A { a: A as: [A] @constraints(size: 2) }",
            "the number of related documents cannot be limited. Place: A.as (line 1), Remedy: remove @constraints"),
        of(
            "type A { x: [Int] @constraints(size: -1) }",
            "the size of a list cannot be negative. Place: A.x (line 1), Remedy: give its length, or 0 for any"),
        of(
            "type A { x: Int @default(int: 1) @default(int: 2) }",
            "Directive \"default\" can be used only once here. Place: A.x (line 1)"),
        of(
            "type A { x: Int } type B { as: [A] }",
            "relation missing field. Object: A, RelationName: a_b, Place: B.as, Remedy: the active version of A needs a field of the type B in the same relation, which stores the link"),
        of(
            "type B { x: String } type A { x: [B!] }",
            "NonNull variants for type are not supported. Type: B, Place: A.x (line 1), Remedy: remove the ! inside the list"),
        of(
            "type A4 { x: String ",
            "Syntax Error GraphQL (1:21) Expected Name, found EOF\n\n"
                + "1: type A4 { x: String \n                       ^\n"),
        of(
            "type A5 { x String }",
            "Syntax Error GraphQL (1:13) Expected :, found Name \"String\"\n\n"
                + "1: type A5 { x String }\n               ^\n"),
        of("type User { name: }", "field type not specified. Object: User, Field: name"),
        of(
            "type A { x: Int @crdt(type: \"purple\") }",
            "Argument \"type\" has invalid value \"purple\".\n"
                + "Expected type \"CRDTType\", found \"purple\"."),
        of(
            "type A @index(purple: 1, includes: [{field: \"x\"}]) { x: String }",
            "Unknown argument \"purple\" on directive \"@index\". Place: A"),
        of(
            "type A @index(includes: [{field: \"nope\"}]) { x: String }",
            "creating an index on a non-existing property. Field: nope"),
        of(
            "type A { a: A\n as: [A]\n as: Int }",
            "duplicate field. Name: as, Place: A.as (line 3)"),
        of(
            "type A { x: Int @crdt(type: pcounter) @default(int: -1) }",
            "a pcounter cannot start below 0. Place: A.x (line 1), Remedy: use a pncounter"),
        of(
            "type A { a: A as: [A] @index }",
            "creating an index on a non-existing property. Field: as, Place: A.as, Remedy: this side of the relation stores nothing, index the other side"),
        of("type A @index { x: String }", "index missing fields"),
        of("type A { x: String @index(name: \"1 bad\") }", "index with invalid name. Name: 1 bad"),
        of(
            "type A { x: String @index(name: \"same\") y: String @index(name: \"same\") }",
            "index with name already exists. Name: same"),
        of(
            "type A { x: Int @default(int: 1, string: \"a\") }",
            "default value must specify one argument. Field: x"),
        of(
            "type A { x: [Int] @default(int: 1) }",
            "default value is not allowed for this field type. Name: x, Type: List"),
        of(
            "type A { x: Int @constraints(size: 2) }",
            "size constraint can only be applied to array fields. Actual: Int, Place: A.x (line 1)"),
        of(
            "type P @policy(id: \"abc\", resource: \"u\") { a: String }",
            "can not specify policy on collection, without acp"),
        of(
            "type P @policy(id: null, resource: \"u\") { a: String }",
            "policy directive with invalid id property"),
        of(
            "type P @policy(id: \"abc\", resource: null) { a: String }",
            "policy directive with invalid resource property"),
        of(
            "type A { b: B @relation(name: null) } type B { a: A }",
            "unexpected type. Property: Relationship name, Expected: string, Actual: <nil>"),
        of(
            "type A { b: B } type B { a: A }",
            "relation missing field. Object: B, RelationName: a_b, Place: A.b, Remedy: mark the side that stores the link with @primary\n"
                + "relation missing field. Object: A, RelationName: a_b, Place: B.a, Remedy: mark the side that stores the link with @primary"),
        of(
            "type A { a: String v: [Float32!] @embedding(fields: [\"a\"], model: \"m\") }",
            "embedding Provider cannot be empty\nunknown embedding provider. Provider: "),
        of("type A @purple { a: String }", "Unknown directive \"purple\". Place: A"),
        of(
            "type A @primary { a: String }",
            "Directive \"primary\" may not be used on OBJECT. Place: A"),
        of(
            "type A @materialized(if: false) { a: String }",
            "non-materialized collections are not supported. Collection: A"),
        of(
            "interface A { a: String }",
            "no type found for given name. Type: AMutationInputArg, Place: A, Remedy: an interface is only for objects inside a view, declare a collection with type"),
        of("query { x }", "Cannot query field \"x\" on type \"Query\". Did you mean \"_\"?"),
        of(
            "type A { x: [[Int]] }",
            "no type found for given name. Field: x, Kind: [[Int]], Place: A.x (line 1), Remedy: use JSON for a list of lists"),
        of(
            "type A { x: [Int!] @constraints() }",
            "Syntax Error GraphQL (1:32) Unexpected empty IN ()\n\n"
                + "1: type A { x: [Int!] @constraints() }\n                                  ^\n"),
        of(
            "type A { x: Float @default(float: 1e400) }",
            "Argument \"float\" has invalid value 1e400.\nExpected type \"Float\", found 1e400."),
        of(
            "type A { x: JSON @default(json: [9007199254740993]) }",
            "default value is invalid: 9007199254740993 would become 9007199254740992 in double"
                + " precision; round the number, or store it as a string. Field: x"),
        of(
            "type A { x: JSON @default(json: 1e999) }",
            "Argument \"json\" has invalid value 1e999.\n"
                + "Expected type \"JSON\", found 1e999."),
        of(
            "type A @index(includes: [{field: \"x\"}, {field: 1}]) { x: Int }",
            "Argument \"includes\" has invalid value [{field: \"x\"}, {field: 1}].\n"
                + "In element #2: In field \"field\": Expected type \"String\", found 1."),
        of(
            "type A @index(includes: [{field: lww, type: ASC}, {field: {}}]) { x: Int }",
            "Argument \"includes\" has invalid value [{field: lww, type: ASC}, {field: {}}].\n"
                + "In element #1: In field \"type\": Unknown field.\n"
                + "In element #1: In field \"field\": Expected type \"String\", found lww.\n"
                + "In element #2: In field \"field\": Expected type \"String\", found {}."),
        of(
            "type A { x: String @default(string: \"a\", string: 0) }",
            "Argument \"string\" has invalid value 0.\nExpected type \"String\", found 0.\n"
                + "There can be only one argument named \"string\"."),
        of("type A { x: Int @index(unique: null) }", "index with invalid argument"),
        of("type A @index(includes: {field: \"x\"}) { x: Int }", "index with invalid argument"),
        of(
            "directive @index(a: Int) on FIELD | QUERY type A { x: Nope }",
            "no type found for given name. Field: x, Kind: Nope, Place: A.x, Remedy: add that type, or use Boolean, Int, Float, String, DateTime, Blob, JSON or ID"),
        of(
            "type A { x: [[Int]!] }",
            "no type found for given name. Field: x, Kind: [[Int]!], Place: A.x (line 1), Remedy: use JSON for a list of lists"));
  }

  private static Arguments of(String sdl, String message) {
    return Arguments.of(sdl, message);
  }

  @ParameterizedTest
  @MethodSource("faults")
  void givenWrongSdl_whenMade_thenTheTextIsTheReferencesWithThePlace(String sdl, String message) {
    var collections = new NewCollections(new SchemaValidator(PolicyCheck.NONE));
    assertThatThrownBy(() -> collections.make(new SdlReader().read(sdl), List.of()))
        .isInstanceOf(DefraException.class)
        .hasMessage(message);
  }
}
