package io.defradb.graphql.syntax;

import java.util.List;

/**
 * The syntax tree of a GraphQL schema (SDL), reduced to the parts that are needed to define
 * collections.
 *
 * @param extensions type extensions, each with only what it adds
 * @param declarations all declarations other than document types
 */
public record SdlDocument(List<Type> types, List<Type> extensions, List<Declaration> declarations) {

  /**
   * A declaration other than a document type.
   *
   * @param keyword enum, input, scalar, union or directive
   */
  public record Declaration(String keyword, String name) {}

  public record Type(
      String name, boolean isInterface, List<Node.Directive> directives, List<Field> fields) {
    public Type {
      directives = List.copyOf(directives);
      fields = List.copyOf(fields);
    }
  }

  /**
   * A field definition.
   *
   * @param type the type; its base name is empty if the text has none
   * @param line the line of its name in the text, from 1
   */
  public record Field(String name, TypeRef type, List<Node.Directive> directives, int line) {
    public Field {
      directives = List.copyOf(directives);
    }

    /** Returns the field as errors name it: {@code Book.title (line 3)}. */
    public String place(String typeName) {
      return typeName + "." + name + " (line " + line + ")";
    }
  }

  public SdlDocument {
    types = List.copyOf(types);
    extensions = List.copyOf(extensions);
    declarations = List.copyOf(declarations);
  }
}
