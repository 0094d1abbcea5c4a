package io.defradb.graphql.sdl;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.schema.TypeSystem;
import io.defradb.graphql.syntax.Literal;
import io.defradb.graphql.syntax.Node;
import io.defradb.graphql.syntax.SdlDocument;
import io.defradb.graphql.syntax.SdlParser;
import io.defradb.schema.CollectionVersion.Policy;
import io.defradb.schema.CollectionVersion.VectorEmbedding;
import io.defradb.schema.IndexRequest;
import io.defradb.schema.draft.CollectionDraft;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;

/**
 * Parses a GraphQL schema (SDL) into draft definitions of the collections that it declares. Safe
 * for use by many threads.
 *
 * <p>Any invalid text fails with INVALID_SCHEMA.
 */
public final class SdlReader {
  /**
   * Parses a text without extensions of existing types. Relations may refer to types outside of it.
   */
  public List<CollectionDraft> read(String sdl) {
    return withoutExtensions(readAll(sdl));
  }

  /** Parses the types of views, which are materialized only if they say so. */
  public List<CollectionDraft> readViews(String sdl) {
    return withoutExtensions(readAll(sdl, true));
  }

  private static List<CollectionDraft> withoutExtensions(SdlTypes types) {
    if (!types.extensions().isEmpty()) {
      throw new DefraException(
          ErrorCode.INVALID_SCHEMA,
          "the type to extend is not in this text",
          "Name",
          types.extensions().getFirst().name());
    }
    return types.added();
  }

  /** Parses a text. Extensions of types in the same text are merged into these types. */
  public SdlTypes readAll(String sdl) {
    return readAll(sdl, false);
  }

  private static SdlTypes readAll(String sdl, boolean areViews) {
    SdlDocument document = TypeExtensions.join(SdlParser.parse(sdl));
    var own = new TypeSystem(List.of());
    DirectiveCheck.check(own, document);
    Declarations.check(own, document.declarations());
    TypeExtensions.check(document.extensions());
    return new SdlTypes(
        document.types().stream().map(type -> draft(type, false, areViews)).toList(),
        document.extensions().stream().map(type -> draft(type, true, areViews)).toList(),
        TypeExtensions.marks(document.extensions()));
  }

  private static CollectionDraft draft(SdlDocument.Type type, boolean isExtension, boolean isView) {
    var fields = new ArrayList<CollectionDraft.Field>();
    var indexes = new ArrayList<IndexRequest>();
    var embeddings = new ArrayList<VectorEmbedding>();
    var names = new HashSet<String>();
    for (SdlDocument.Field field : type.fields()) {
      if (!names.add(field.name())) {
        throw new DefraException(
            ErrorCode.INVALID_SCHEMA,
            "duplicate field",
            "Name",
            field.name(),
            "Place",
            field.place(type.name()));
      }
      fields.add(FieldReader.read(type.name(), field));
      for (Node.Directive directive : field.directives()) {
        if (directive.name().equals("index")) {
          indexes.add(IndexDirectiveReader.read(directive, field.name()));
        } else if (directive.name().equals("embedding")) {
          embeddings.add(embedding(field.name(), directive));
        }
      }
    }
    Policy policy = null;
    for (Node.Directive directive : type.directives()) {
      if (directive.name().equals("index")) {
        indexes.add(IndexDirectiveReader.read(directive, null));
      } else if (directive.name().equals("policy")) {
        policy = policy(directive);
      }
    }
    return new CollectionDraft(
        type.name(),
        fields,
        indexes,
        PermissionDirectiveReader.read(type, policy, isExtension),
        isOn(type, "materialized", !isView || type.isInterface()),
        isOn(type, "branchable", false),
        type.isInterface(),
        embeddings,
        IdentityDirectiveReader.read(type),
        null);
  }

  private static Policy policy(Node.Directive directive) {
    for (String argument : List.of("id", "resource")) {
      Literal value = directive.argument(argument);
      if (value != null && !(value instanceof Literal.Text)) {
        throw new DefraException(
            ErrorCode.INVALID_SCHEMA, "policy directive with invalid " + argument + " property");
      }
    }
    return new Policy(text(directive, "id"), text(directive, "resource"));
  }

  /** Returns the value of a boolean directive. If it is repeated, one that is true is enough. */
  private static boolean isOn(SdlDocument.Type type, String name, boolean isOnByDefault) {
    Boolean isOn = null;
    for (Node.Directive directive : type.directives()) {
      if (directive.name().equals(name) && !Boolean.TRUE.equals(isOn)) {
        Literal value = directive.argument("if");
        isOn = value == null || value.equals(Literal.TRUE);
      }
    }
    return isOn == null ? isOnByDefault : isOn;
  }

  private static VectorEmbedding embedding(String fieldName, Node.Directive directive) {
    Literal fields = directive.argument("fields");
    return new VectorEmbedding(
        fieldName,
        fields == null ? List.of() : texts(fields),
        text(directive, "provider"),
        text(directive, "model"),
        text(directive, "url"),
        text(directive, "template"));
  }

  /** Returns the elements of a list; a single text counts as a list. */
  static List<String> texts(Literal value) {
    List<Literal> items = value instanceof Literal.ListValue list ? list.values() : List.of(value);
    return items.stream()
        .map(item -> item instanceof Literal.Text text ? text.value() : "null")
        .toList();
  }

  static String text(Node.Directive directive, String argument) {
    return directive.argument(argument) instanceof Literal.Text text ? text.value() : "";
  }
}
