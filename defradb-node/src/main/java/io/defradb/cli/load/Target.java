package io.defradb.cli.load;

import static io.defradb.cli.cell.JsonInput.get;
import static io.defradb.cli.cell.JsonInput.items;

import io.defradb.cli.cell.Field;
import io.defradb.cli.cell.JsonInput;
import io.defradb.cli.command.CommandException;
import io.defradb.document.DocIds;
import io.defradb.document.FieldKind;
import io.defradb.document.NumberLiteral;
import io.defradb.document.Value;
import io.defradb.document.ValueNotation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A collection as an import or export needs to know it.
 *
 * @param fields those that store a value, including the DocIDs of relations
 * @param key the fields of {@code @key}
 * @param generated the fields of {@code @generated}
 * @param root the ID of the collection; empty = it does not exist yet
 * @param relations the roots of the related collections, by the fields that store their DocIDs
 * @param protectedFields the fields that are null for a caller without their {@code @permission}
 */
public record Target(
    String name,
    List<Field> fields,
    List<String> key,
    List<String> generated,
    String root,
    Map<String, String> relations,
    List<String> protectedFields) {
  /** The pseudo-field with the ID of a document. An import only finds documents by it. */
  public static final String DOC_ID = "_docID";

  private static final String GENERATION = "generation";

  /** Reads an item of {@code GET /collections}, given as JSON input. Throws for a view. */
  public static Target of(@Nullable Object description) {
    Object version = get(description, "version");
    String name = String.valueOf(get(version, "Name"));
    if (items(get(version, "Sources")).stream().anyMatch(source -> get(source, "Query") != null)) {
      throw new CommandException(name + " is a view: read it with defradb client query");
    }
    Map<Object, @Nullable Object> defaults = new HashMap<>();
    for (Object field : items(get(version, "Fields"))) {
      defaults.put(String.valueOf(get(field, "Name")), get(field, "DefaultValue"));
    }
    List<String> decimals = names(version, "Decimals");
    List<Field> fields = new ArrayList<>();
    String root = rootOf(description);
    Map<String, String> relations = new HashMap<>();
    for (Object field : items(get(get(description, "schema"), "Fields"))) {
      String fieldName = String.valueOf(get(field, "Name"));
      FieldKind kind =
          get(field, "Kind") instanceof NumberLiteral number
              ? FieldKind.byNumber(Integer.parseInt(number.text()))
              : null;
      if (get(get(field, "Kind"), "Root") instanceof String other) {
        relations.put(fieldName + "_id", other);
      } else if (get(get(field, "Kind"), "RelativeID") instanceof String number) {
        // Types that refer to each other in a cycle have the same root with a number.
        relations.put(
            fieldName + "_id", number.isEmpty() ? root : root.replaceFirst("-\\d+$", "-" + number));
      }
      if (kind != null && !fieldName.equals(DOC_ID)) {
        fields.add(
            new Field(
                fieldName,
                decimals.contains(fieldName) ? FieldKind.DECIMAL : kind,
                defaults.get(fieldName)));
      }
    }
    List<String> key =
        names(version, "Key").stream()
            .map(it -> fields.stream().anyMatch(field -> field.name().equals(it)) ? it : it + "_id")
            .toList();
    List<String> protectedFields =
        items(get(get(version, "Policy"), "Fields")).stream()
            .filter(it -> get(it, "Read") instanceof String permission && !permission.isEmpty())
            .map(it -> String.valueOf(get(it, "Name")))
            .toList();
    return new Target(
        name, fields, key, names(version, "Generated"), root, relations, protectedFields);
  }

  /** Returns the ID of the collection that an item of {@code GET /collections} describes. */
  public static String rootOf(@Nullable Object description) {
    return String.valueOf(get(get(description, "schema"), "Root"));
  }

  /** Returns whether a field is the generation of the key, which the node sets. */
  public boolean isGeneration(String fieldName) {
    return !key.isEmpty()
        && fieldName.equals(GENERATION)
        && fields.contains(new Field(GENERATION, FieldKind.INT, null));
  }

  /** Returns the fields from which DocIDs are derived. */
  List<String> identity() {
    return key.isEmpty() ? fields.stream().map(Field::name).toList() : key;
  }

  /** Returns the generated fields that keep equal rows apart. */
  List<String> generatedIdentity() {
    return generated.stream().filter(identity()::contains).toList();
  }

  /** Returns whether every row must state its key, so that the node recognizes it. */
  boolean hasNaturalKey() {
    return !key.isEmpty() && generatedIdentity().isEmpty();
  }

  /** Returns the values in a form in which equal decimals and times have the same digest. */
  Function<String, Value> normalized(Function<String, Value> values) {
    return it ->
        ValueNotation.normalize(Objects.requireNonNull(field(it)).kind(), values.apply(it));
  }

  /** Returns a value as the node accepts it: a time in a key must be in UTC. */
  Value storable(Field field, Value value) {
    return field.kind() == FieldKind.DATE_TIME && key.contains(field.name())
        ? ValueNotation.normalize(field.kind(), value)
        : value;
  }

  /** Returns the DocID of the first document that is created with these values. */
  String docId(Function<String, Value> values) {
    Map<String, Value> content = new HashMap<>();
    identity().forEach(it -> content.put(it, values.apply(it)));
    return DocIds.derive(content, it -> Objects.requireNonNull(field(it)).kind(), root).text();
  }

  private static List<String> names(@Nullable Object version, String list) {
    return items(get(version, list)).stream().map(String::valueOf).toList();
  }

  /** Returns the field with exactly this name; {@code null} = none. */
  public @Nullable Field field(String fieldName) {
    return fields.stream().filter(it -> it.name().equals(fieldName)).findFirst().orElse(null);
  }

  /**
   * Returns the field that a column names; {@code null} = none or several. Case, accents, blanks
   * and punctuation count only between similar fields. A relation names the field of its DocID.
   */
  public @Nullable Field fieldOf(String column) {
    Field exact = field(column);
    if (exact != null) {
      return exact;
    }
    String wanted = FieldNames.comparable(column);
    List<Field> similar =
        fields.stream()
            .filter(field ->
                FieldNames.comparable(field.name()).equals(wanted)
                    || (field.kind() == FieldKind.ID
                        && FieldNames.comparable(field.name()).equals(wanted + "id")))
            .toList();
    if (similar.size() > 1) {
      similar =
          similar.stream().filter(it -> FieldNames.comparable(it.name()).equals(wanted)).toList();
    }
    if (similar.size() > 1) { // --create adds rowID beside the field of a column Row ID
      similar = similar.stream().filter(it -> !generated.contains(it.name())).toList();
    }
    return similar.size() == 1 ? similar.getFirst() : null;
  }

  /** Returns the names of the fields, for a message. */
  public String fieldNames() {
    return fields.stream().map(Field::name).collect(Collectors.joining(", "));
  }

  /** Returns the type in SDL, without defaults. */
  public String sdl() {
    var sdl = new StringBuilder("type ").append(name);
    if (key.size() > 1) {
      sdl.append(" @key(fields: ").append(JsonInput.print(key)).append(')');
    }
    sdl.append(" {\n");
    for (Field field : fields) {
      sdl.append("  ").append(field.sdl());
      sdl.append(key.equals(List.of(field.name())) ? " @key" : "");
      sdl.append(generated.contains(field.name()) ? " @generated\n" : "\n");
    }
    if (!key.isEmpty() && field(GENERATION) == null) {
      sdl.append("  " + GENERATION + ": Int # set by the node when a deleted key returns\n");
    }
    return sdl.append('}').toString();
  }
}
