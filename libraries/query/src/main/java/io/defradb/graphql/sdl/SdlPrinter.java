package io.defradb.graphql.sdl;

import io.defradb.crdt.CrdtType;
import io.defradb.document.JsonWriter;
import io.defradb.document.LogicalType;
import io.defradb.document.Value;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.DocumentIdentity;
import io.defradb.schema.FieldPolicy;
import io.defradb.schema.IndexDescription;
import io.defradb.schema.IndexRequest;
import io.defradb.schema.NamedRelations;
import io.defradb.schema.RelationSides;
import io.defradb.schema.SchemaFieldKind;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes collections as the SDL that declares them. Types, fields and indexes are sorted, so the
 * text does not depend on the order in which they were added.
 */
public final class SdlPrinter {
  private final List<CollectionVersion> types;

  /** Takes the active versions of all collections and views. */
  public SdlPrinter(List<CollectionVersion> active) {
    types =
        active.stream()
            .map(new NamedRelations(active)::of)
            .sorted(Comparator.comparing(CollectionVersion::name))
            .toList();
  }

  /**
   * Returns the SDL of the chosen collections. SDL cannot declare a view, so a comment names it.
   */
  public String print(Predicate<String> isChosen) {
    return types.stream()
        .filter(it -> isChosen.test(it.name()) && !it.isEmbeddedOnly())
        .map(it -> it.isView() ? "# " + it.name() + " is a view.\n" : type(it))
        .collect(Collectors.joining("\n"));
  }

  private String type(CollectionVersion type) {
    var sdl = new StringBuilder("type ").append(type.name());
    if (type.identity().key().size() > 1) {
      sdl.append(" @key(fields: ")
          .append(quoted(type.identity().key().stream().map(it -> written(type, it)).toList()))
          .append(')');
    }
    sdl.append(type.isBranchable() ? " @branchable" : "");
    CollectionVersion.Policy policy = type.policy();
    if (policy != null) {
      sdl.append(
          " @policy(id: %s, resource: %s)"
              .formatted(quoted(policy.id()), quoted(policy.resourceName())));
    }
    sdl.append(indexes(type, it -> it.fields().size() > 1));
    List<CollectionField> fields = NamedRelations.writtenFields(type);
    if (!fields.isEmpty()) {
      sdl.append(
          fields.stream()
              .sorted(Comparator.comparing(CollectionField::name))
              .map(it -> "  " + field(type, it) + "\n")
              .collect(Collectors.joining("", " {\n", "}")));
    }
    return sdl.append(fields.isEmpty() ? " {}\n" : "\n").toString();
  }

  private String field(CollectionVersion type, CollectionField field) {
    String name = field.name();
    String kind =
        field.kind().isRelation()
            ? field.kind().text()
            : field.kind().text().replace("Float64", "Float");
    var sdl = new StringBuilder(name).append(": ").append(kind);
    DocumentIdentity identity = type.identity();
    sdl.append(
        identity.key().size() == 1 && written(type, identity.key().getFirst()).equals(name)
            ? " @key"
            : "");
    sdl.append(identity.generated().contains(name) ? " @generated" : "");
    sdl.append(identity.decimals().contains(name) ? " @decimal" : "");
    LogicalType logical = identity.logicalTypes().byField().get(name);
    sdl.append(logical == null ? "" : " @logical(type: " + quoted(logical.toString()) + ")");
    if (field.crdt().isCounter()) {
      sdl.append(
          field.crdt() == CrdtType.P_COUNTER
              ? " @crdt(type: pcounter)"
              : " @crdt(type: pncounter)");
    }
    if (field.kind() instanceof SchemaFieldKind.Named target) {
      sdl.append(relation(type, field, target.name()));
    }
    Value initial = field.defaultValue();
    sdl.append(
        initial == null
            ? ""
            : " @default(" + DefaultDirectiveReader.argument(kind) + ": " + literal(initial) + ")");
    sdl.append(
        field.sizeRequired() == 0 ? "" : " @constraints(size: " + field.sizeRequired() + ")");
    sdl.append(
        indexes(
            type,
            it ->
                it.fields().size() == 1
                    && written(type, it.fields().getFirst().name()).equals(name)));
    FieldPolicy policy = type.fieldPolicies().get(name);
    if (policy != null) {
      sdl.append(
          directive(
              "permission", argument("read", policy.read()), argument("update", policy.update())));
    }
    type.vectorEmbeddings().stream()
        .filter(it -> it.fieldName().equals(name))
        .forEach(it ->
            sdl.append(
                directive(
                    "embedding",
                    "fields: " + quoted(it.fields()),
                    argument("provider", it.provider()),
                    argument("model", it.model()),
                    argument("url", it.url()),
                    argument("template", it.template()))));
    String reason = field.deprecation();
    if (reason != null) {
      sdl.append(
          directive(
              "deprecated",
              reason.equals(CollectionField.DEFAULT_DEPRECATION)
                  ? ""
                  : "reason: " + quoted(reason)));
    }
    return sdl.toString();
  }

  private String relation(CollectionVersion host, CollectionField field, String target) {
    String name =
        Objects.requireNonNullElse(
            field.relationName(), RelationSides.defaultName(host.name(), target));
    boolean isOneToOne =
        field.isPrimary()
            && types.stream()
                .filter(it -> it.name().equals(target))
                .flatMap(it -> it.fields().stream())
                .anyMatch(it ->
                    !it.isPrimary()
                        && name.equals(it.relationName())
                        && it.kind().equals(new SchemaFieldKind.Named(host.name(), false)));
    return (isOneToOne ? " @primary" : "")
        + (name.equals(RelationSides.defaultName(host.name(), target))
            ? ""
            : " @relation(name: " + quoted(name) + ")");
  }

  private static String indexes(CollectionVersion type, Predicate<IndexDescription> isChosen) {
    return type.indexes().stream()
        .filter(isChosen)
        .map(it -> index(type, it))
        .sorted()
        .distinct()
        .collect(Collectors.joining());
  }

  private static String index(CollectionVersion type, IndexDescription index) {
    String includes =
        index.fields().stream()
            .map(it ->
                "{field: "
                    + quoted(written(type, it.name()))
                    + (it.isDescending() ? ", direction: DESC}" : "}"))
            .collect(Collectors.joining(", ", "includes: [", "]"));
    return directive(
        "index",
        argument("name", IndexRequest.givenName(type, index)),
        index.isUnique() ? "unique: true" : "",
        index.fields().size() > 1
            ? includes
            : index.fields().getFirst().isDescending() ? "direction: DESC" : "");
  }

  /** Returns the name of the relation whose key a stored field is, or else the field's own name. */
  private static String written(CollectionVersion type, String stored) {
    return type.fields().stream()
        .filter(it -> it.isPrimary() && RelationSides.keyName(it.name()).equals(stored))
        .map(CollectionField::name)
        .findFirst()
        .orElse(stored);
  }

  /** Returns a directive with the arguments that are not empty. */
  private static String directive(String name, String... arguments) {
    String given =
        Stream.of(arguments).filter(it -> !it.isEmpty()).collect(Collectors.joining(", "));
    return " @" + name + (given.isEmpty() ? "" : "(" + given + ")");
  }

  private static String argument(String name, String text) {
    return text.isEmpty() ? "" : name + ": " + quoted(text);
  }

  private static String quoted(List<String> texts) {
    return texts.stream().map(SdlPrinter::quoted).collect(Collectors.joining(", ", "[", "]"));
  }

  private static String quoted(String text) {
    return literal(new Value.Text(text));
  }

  /** GraphQL has the literals of JSON, except that the names in objects have no quotes. */
  private static String literal(Value value) {
    return switch (value) {
      case Value.Fields(var fields) ->
          new TreeMap<>(fields)
              .entrySet().stream()
                  .map(it -> it.getKey() + ": " + literal(it.getValue()))
                  .collect(Collectors.joining(", ", "{", "}"));
      case Value.Items(var items) ->
          items.stream().map(SdlPrinter::literal).collect(Collectors.joining(", ", "[", "]"));
      default -> new String(new JsonWriter().value(value).toBytes(), StandardCharsets.UTF_8);
    };
  }
}
