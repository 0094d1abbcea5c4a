package io.defradb.graphql.schema;

import static io.defradb.graphql.schema.TypeBuilders.field;
import static io.defradb.graphql.schema.TypeBuilders.input;
import static io.defradb.graphql.schema.TypeBuilders.list;
import static io.defradb.graphql.schema.TypeBuilders.listOfRequired;
import static io.defradb.graphql.schema.TypeBuilders.named;

import io.defradb.document.FieldKind;
import io.defradb.graphql.syntax.TypeRef;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Generates the GraphQL types of one collection or view. */
final class CollectionTypes {
  static final String DOC_ID = "_docID";

  /**
   * The name of a placeholder member. GraphQL clients reject a schema with a type that has no
   * members.
   */
  static final String FILLER = "_";

  static final List<String> NUMERIC_FUNCTIONS = List.of("_sum", "_avg", "_min", "_max");

  static final List<String> FUNCTIONS = List.of("_count", "_sum", "_avg", "_min", "_max");
  private static final Map<String, String> FUNCTION_WORDS =
      Map.of(
          "_count", TypeDescriptions.COUNT,
          "_sum", TypeDescriptions.SUM,
          "_avg", TypeDescriptions.AVERAGE,
          "_min", TypeDescriptions.MIN,
          "_max", TypeDescriptions.MAX);

  private final CollectionVersion collection;
  private final String name;
  private final boolean isView;
  private final Collection<Member> members;
  private final List<TypeDef> types = new ArrayList<>();

  private CollectionTypes(CollectionVersion collection, Collection<Member> members) {
    this.collection = collection;
    this.name = collection.name();
    this.isView = isView(collection);
    this.members = members;
  }

  static boolean isView(CollectionVersion collection) {
    return collection.isView();
  }

  static List<TypeDef> of(CollectionVersion collection, Collection<Member> members) {
    var generator = new CollectionTypes(collection, members);
    generator.generate();
    return generator.types;
  }

  static String words(String function) {
    return FUNCTION_WORDS.getOrDefault(function, "");
  }

  /**
   * Returns the type of an aggregate over collections. It is JSON if the result can be a string.
   */
  static String resultType(String function, Stream<CollectionVersion> targets) {
    if (function.equals("_count")) {
      return "Int";
    }
    boolean takesTimes = function.equals("_min") || function.equals("_max");
    return targets.anyMatch(it ->
        !it.identity().decimals().isEmpty()
            || (takesTimes
                && it.fields().stream()
                    .anyMatch(field -> it.valueKind(field) == FieldKind.DATE_TIME)))
        ? "JSON"
        : "Float";
  }

  /** Without these declarations, the aggregates of a type's groups keep the Go node's types. */
  private static boolean hasDeclarations(CollectionVersion type) {
    return type.identity().hasKey()
        || !type.identity().generated().isEmpty()
        || !type.identity().decimals().isEmpty();
  }

  private void generate() {
    types.add(object());
    types.add(filter());
    types.add(order());
    types.add(mutationInput());
    enums();
    selectors();
    for (Member member : members) {
      if (member instanceof Member.Scalar scalar && scalar.kind().isArray()) {
        arraySelectors(scalar);
      } else if (member instanceof Member.Many) {
        types.add(bounds(name + "__" + member.name() + "__CountSelector"));
      }
    }
  }

  private TypeDef object() {
    var fields = new ArrayList<TypeDef.Field>();
    if (!isView) {
      fields.add(field(DOC_ID, TypeDescriptions.DOC_ID, named("ID")));
      fields.add(field("_deleted", TypeDescriptions.DELETED, named("Boolean")));
      fields.add(field("_version", TypeDescriptions.VERSION, list("Commit")));
    }
    fields.add(field("_group", TypeDescriptions.GROUP, list(name), documents(collection, false)));
    for (String function : FUNCTIONS) {
      TypeRef type =
          named(
              resultType(
                  function,
                  Stream.concat(
                      Stream.of(collection).filter(CollectionTypes::hasDeclarations),
                      members.stream()
                          .filter(Member.Many.class::isInstance)
                          .map(Member::related))));
      fields.add(field(function, words(function), type, aggregateArguments(function)));
    }
    fields.add(
        field("_similarity", TypeDescriptions.SIMILARITY, named("Float"), similarityArguments()));
    for (Member member : members) {
      fields.add(ownField(member).deprecated(deprecation(member)));
    }
    return TypeBuilders.object(name, "", fields.toArray(TypeDef.Field[]::new));
  }

  /** Returns why a member is deprecated. The key of a relation is deprecated with the relation. */
  private @Nullable String deprecation(Member member) {
    String field = member.name();
    String own = collection.field(field).map(CollectionField::deprecation).orElse(null);
    if (own != null || !(member instanceof Member.Scalar scalar && scalar.isRelationKey())) {
      return own;
    }
    String relation = field.substring(0, field.length() - Members.KEY_SUFFIX.length());
    return collection.field(relation).map(CollectionField::deprecation).orElse(null);
  }

  private static TypeDef.Field ownField(Member member) {
    return switch (member) {
      case Member.One(String name, var target, _) ->
          field(
              name,
              "",
              named(target.name()),
              input("filter", TypeDescriptions.FILTER, named(target.name() + "FilterArg")));
      case Member.Many(String name, var target) ->
          field(name, "", list(target.name()), documents(target, false));
      case Member.Scalar scalar -> field(scalar.name(), "", typeOf(scalar.kind()));
    };
  }

  /** Returns the arguments of a list of documents; a top-level list has two more. */
  static TypeDef.Input[] documents(CollectionVersion collection, boolean isTop) {
    String type = collection.name();
    var inputs = new ArrayList<TypeDef.Input>();
    inputs.add(input("docID", TypeDescriptions.DOC_IDS, listOfRequired("String")));
    inputs.add(input("filter", TypeDescriptions.FILTER, named(type + "FilterArg")));
    inputs.add(input("order", TypeDescriptions.ORDER, list(type + "OrderArg")));
    inputs.add(input("groupBy", TypeDescriptions.GROUP_BY, listOfRequired(type + "Field")));
    inputs.add(input("limit", TypeDescriptions.LIMIT, named("Int")));
    inputs.add(input("offset", TypeDescriptions.OFFSET, named("Int")));
    if (BucketTypes.applyTo(collection)) {
      inputs.add(BucketTypes.argument());
    }
    if (isTop) {
      inputs.add(input("cid", TypeDescriptions.CID, named("String")));
      inputs.add(input("showDeleted", TypeDescriptions.SHOW_DELETED, named("Boolean")));
    }
    return inputs.toArray(TypeDef.Input[]::new);
  }

  private TypeDef.Input[] aggregateArguments(String function) {
    boolean isCount = function.equals("_count");
    String suffix = isCount ? "__CountSelector" : "__NumericSelector";
    var inputs = new ArrayList<TypeDef.Input>();
    inputs.add(input("_group", "", named(name + suffix)));
    if (isCount && !isView) {
      inputs.add(input("_version", "", named(name + "___version__CountSelector")));
    }
    for (Member member : members) {
      if (member instanceof Member.Many many) {
        inputs.add(input(member.name(), "", named(many.target().name() + suffix)));
      } else if (member instanceof Member.Scalar scalar
          && scalar.kind().isArray()
          && (isCount || Members.isNumeric(scalar.kind()))) {
        inputs.add(input(member.name(), "", named(name + "__" + member.name() + suffix)));
      }
    }
    return inputs.toArray(TypeDef.Input[]::new);
  }

  private TypeDef.Input[] similarityArguments() {
    var inputs = new ArrayList<TypeDef.Input>();
    for (Member member : members) {
      if (member instanceof Member.Scalar scalar
          && scalar.kind().isArray()
          && Members.isNumeric(scalar.kind())) {
        inputs.add(
            input(member.name(), "", named(name + "__" + member.name() + "__SimilaritySelector")));
      }
    }
    return inputs.toArray(TypeDef.Input[]::new);
  }

  private TypeDef filter() {
    String type = name + "FilterArg";
    var inputs = new ArrayList<TypeDef.Input>();
    inputs.add(input("_alias", TypeDescriptions.ALIAS, named("JSON")));
    inputs.add(input("_and", TypeDescriptions.AND, listOfRequired(type)));
    inputs.add(input("_or", TypeDescriptions.OR, listOfRequired(type)));
    inputs.add(input("_not", TypeDescriptions.NOT, named(type)));
    if (!isView) {
      inputs.add(input(DOC_ID, "", named("IDOperatorBlock")));
    }
    for (Member member : members) {
      String condition =
          switch (member) {
            case Member.One one -> one.target().name() + "FilterArg";
            case Member.Many many -> many.target().name() + "FilterArg";
            case Member.Scalar scalar -> operatorBlock(scalar.kind());
          };
      inputs.add(input(member.name(), "", named(condition)));
    }
    return TypeBuilders.inputObject(type, "", inputs.toArray(TypeDef.Input[]::new));
  }

  private static String operatorBlock(FieldKind kind) {
    FieldKind element = kind.element();
    if (element != null) {
      String prefix = kind.hasNillableElements() ? "" : OperatorTypes.NOT_NULL;
      return prefix + element.sdl() + "ListOperatorBlock";
    }
    return kind == FieldKind.JSON ? "JSON" : kind.sdl() + "OperatorBlock";
  }

  private TypeDef order() {
    var inputs = new ArrayList<TypeDef.Input>();
    inputs.add(input("_alias", TypeDescriptions.ALIAS, named("JSON")));
    if (!isView) {
      inputs.add(input(DOC_ID, "", named("Ordering")));
    }
    for (Member member : members) {
      if (member instanceof Member.One one) {
        inputs.add(input(member.name(), "", named(one.target().name() + "OrderArg")));
      } else if (member instanceof Member.Scalar) {
        inputs.add(input(member.name(), "", named("Ordering")));
      }
    }
    return TypeBuilders.inputObject(name + "OrderArg", "", inputs.toArray(TypeDef.Input[]::new));
  }

  private TypeDef mutationInput() {
    var inputs = new ArrayList<TypeDef.Input>();
    for (Member member : members) {
      if (member instanceof Member.One one && one.isPrimary()) {
        inputs.add(input(member.name(), "", named("ID")));
      } else if (member instanceof Member.Scalar scalar && scalar.isWritable()) {
        inputs.add(input(member.name(), "", typeOf(scalar.kind())));
      }
    }
    if (inputs.isEmpty()) {
      inputs.add(input(FILLER, TypeDescriptions.NOTHING, named("Boolean")));
    }
    return TypeBuilders.inputObject(
        name + "MutationInputArg", "", inputs.toArray(TypeDef.Input[]::new));
  }

  private void enums() {
    var own = new TreeMap<String, String>();
    var numeric = new TreeMap<String, String>();
    for (Member member : members) {
      own.put(member.name(), "");
      if (member instanceof Member.Scalar scalar
          && (Members.isNumeric(scalar.kind())
              || scalar.kind() == FieldKind.DATE_TIME
              || scalar.kind() == FieldKind.DECIMAL)) {
        numeric.put(member.name(), "");
      }
    }
    FUNCTIONS.forEach(it -> numeric.put(it, ""));
    types.add(new TypeDef.EnumType(name + "NumericFieldsArg", "", numeric));
    var all = new TreeMap<>(own);
    all.put("_group", "");
    if (!isView) {
      if (own.isEmpty()) {
        own.put(FILLER, TypeDescriptions.NOTHING);
      }
      types.add(new TypeDef.EnumType(name + "ExplicitField", "", own));
      all.put(DOC_ID, "");
      all.put("_deleted", "");
      all.put("_version", "");
    }
    types.add(new TypeDef.EnumType(name + "Field", "", all));
  }

  private void selectors() {
    TypeDef.Input filter =
        input("filter", TypeDescriptions.AGGREGATE_FILTER, named(name + "FilterArg"));
    types.add(TypeBuilders.inputObject(name + "__CountSelector", "", filter, limit(), offset()));
    types.add(
        TypeBuilders.inputObject(
            name + "__NumericSelector",
            "",
            input("field", "", named(name + "NumericFieldsArg").required()),
            filter,
            limit(),
            offset(),
            input("order", TypeDescriptions.ORDER, list(name + "OrderArg"))));
    types.add(bounds(name + "___group__CountSelector"));
    if (!isView) {
      types.add(bounds(name + "___version__CountSelector"));
    }
  }

  private void arraySelectors(Member.Scalar array) {
    String prefix = name + "__" + array.name();
    FieldKind element = array.kind().element();
    String elementType = element == null ? "" : element.sdl();
    String notNull = array.kind().hasNillableElements() ? "" : OperatorTypes.NOT_NULL;
    TypeDef.Input filter =
        input(
            "filter",
            TypeDescriptions.AGGREGATE_FILTER,
            named(notNull + elementType + "FilterArg"));
    types.add(TypeBuilders.inputObject(prefix + "__CountSelector", "", filter, limit(), offset()));
    if (Members.isNumeric(array.kind())) {
      types.add(
          TypeBuilders.inputObject(
              prefix + "__NumericSelector",
              "",
              filter,
              limit(),
              offset(),
              input("order", TypeDescriptions.ORDER, named("Ordering"))));
      types.add(
          TypeBuilders.inputObject(
              prefix + "__SimilaritySelector",
              "",
              input("vector", TypeDescriptions.VECTOR, typeOf(array.kind()).required())));
    }
  }

  private static TypeDef bounds(String typeName) {
    return TypeBuilders.inputObject(typeName, "", limit(), offset());
  }

  private static TypeDef.Input limit() {
    return input("limit", TypeDescriptions.LIMIT, named("Int"));
  }

  private static TypeDef.Input offset() {
    return input("offset", TypeDescriptions.OFFSET, named("Int"));
  }

  private static TypeRef typeOf(FieldKind kind) {
    FieldKind element = kind.element();
    if (element == null) {
      return named(kind.sdl());
    }
    return kind.hasNillableElements() ? list(element.sdl()) : listOfRequired(element.sdl());
  }
}
