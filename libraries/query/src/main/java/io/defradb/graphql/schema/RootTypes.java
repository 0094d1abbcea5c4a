package io.defradb.graphql.schema;

import static io.defradb.graphql.schema.TypeBuilders.field;
import static io.defradb.graphql.schema.TypeBuilders.input;
import static io.defradb.graphql.schema.TypeBuilders.list;
import static io.defradb.graphql.schema.TypeBuilders.listOfRequired;
import static io.defradb.graphql.schema.TypeBuilders.named;

import io.defradb.graphql.syntax.TypeRef;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;

/**
 * Generates the GraphQL root types {@code Query}, {@code Mutation} and {@code Subscription} from
 * the database's collections.
 */
final class RootTypes {
  static final String QUERY = "Query";
  static final String MUTATION = "Mutation";
  static final String SUBSCRIPTION = "Subscription";

  private RootTypes() {}

  static TypeDef.ObjectType query(List<CollectionVersion> collections) {
    var fields = new ArrayList<TypeDef.Field>();
    fields.add(filler());
    fields.addAll(CommitTypes.queries());
    var counted = new ArrayList<TypeDef.Input>();
    var numeric = new ArrayList<TypeDef.Input>();
    for (CollectionVersion collection : collections) {
      String name = collection.name();
      fields.add(documents(collection));
      counted.add(input(name, "", named(name + "__CountSelector")));
      numeric.add(input(name, "", named(name + "__NumericSelector")));
    }
    if (!collections.isEmpty()) {
      fields.add(aggregate("_count", "Int", counted));
      for (String function : CollectionTypes.NUMERIC_FUNCTIONS) {
        fields.add(
            aggregate(
                function, CollectionTypes.resultType(function, collections.stream()), numeric));
      }
    }
    return object(QUERY, fields);
  }

  static TypeDef.ObjectType mutation(List<CollectionVersion> collections) {
    var fields = new ArrayList<TypeDef.Field>();
    fields.add(filler());
    for (CollectionVersion collection : collections) {
      if (!CollectionTypes.isView(collection)) {
        mutations(collection.name(), fields);
      }
    }
    return object(MUTATION, fields);
  }

  static TypeDef.ObjectType subscription(List<CollectionVersion> collections) {
    var fields = new ArrayList<TypeDef.Field>();
    fields.add(filler());
    for (CollectionVersion collection : collections) {
      fields.add(documents(collection));
    }
    return object(SUBSCRIPTION, fields);
  }

  private static TypeDef.ObjectType object(String name, List<TypeDef.Field> fields) {
    return TypeBuilders.object(name, "", fields.toArray(TypeDef.Field[]::new));
  }

  /** Returns a placeholder, because every GraphQL object needs a field. */
  private static TypeDef.Field filler() {
    return field(CollectionTypes.FILLER, "", named("Boolean"));
  }

  private static TypeDef.Field documents(CollectionVersion collection) {
    String name = collection.name();
    return field(name, "", list(name), CollectionTypes.documents(collection, true));
  }

  private static TypeDef.Field aggregate(
      String function, String type, List<TypeDef.Input> arguments) {
    return field(
        function,
        CollectionTypes.words(function),
        named(type),
        arguments.toArray(TypeDef.Input[]::new));
  }

  private static void mutations(String name, List<TypeDef.Field> fields) {
    TypeRef answer = list(name);
    TypeRef filterType = named(name + "FilterArg");
    TypeRef inputType = named(name + "MutationInputArg");
    TypeDef.Input filter = input("filter", TypeDescriptions.FILTER, filterType);
    TypeDef.Input docIds = input("docID", TypeDescriptions.DOC_IDS, list("ID"));
    fields.add(
        field(
            "create_" + name,
            "Creates documents.",
            answer,
            input("input", "The documents to create.", listOfRequired(name + "MutationInputArg")),
            input("encrypt", "Whether the documents are encrypted as a whole.", named("Boolean")),
            input("encryptFields", "Fields to encrypt.", listOfRequired(name + "ExplicitField")),
            input(
                "inputOrder", "Whether the result has the order of the input.", named("Boolean"))));
    fields.add(
        field(
            "update_" + name,
            "Updates the documents that match; without conditions, all.",
            answer,
            docIds,
            filter,
            input("input", "The new values.", inputType)));
    fields.add(
        field(
            "upsert_" + name,
            "Updates the one document that matches, or creates it.",
            answer,
            input("filter", "Matches one document or none.", filterType.required()),
            input("create", "The document to create.", inputType.required()),
            input("update", "The new values.", inputType.required())));
    fields.add(
        field(
            "delete_" + name,
            "Deletes the documents that match; without conditions, all.",
            answer,
            docIds,
            filter));
  }
}
