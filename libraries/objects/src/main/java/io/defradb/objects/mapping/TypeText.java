package io.defradb.objects.mapping;

import io.defradb.objects.Indexed;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Writes the SDL of a class. Its fields do not depend on the order of the properties, so equal
 * classes get equal version IDs.
 */
public final class TypeText {
  /** The field by which the database lets a deleted ID be used again. */
  public static final String GENERATION = "generation";

  /** The field that keeps equal objects of a class without an ID apart. */
  public static final String GENERATED_ID = "generatedId";

  private TypeText() {}

  /** Returns the whole type. Without an ID, a generated field keeps equal objects apart. */
  public static String type(ClassMapping<?> mapping) {
    String own =
        mapping.ids().isEmpty() ? GENERATED_ID + ": String @generated" : GENERATION + ": Int";
    return "type "
        + mapping.name()
        + key(mapping)
        + " { "
        + fields(mapping.fields())
        + links(mapping, mapping.links())
        + " "
        + own
        + " }";
  }

  /** Returns an extension by fields and links. */
  public static String extension(
      ClassMapping<?> mapping, List<MappedField> added, List<MappedRelation> links) {
    String body = fields(added) + links(mapping, links);
    return "extend type "
        + mapping.name()
        + key(mapping)
        + (body.isEmpty() ? "" : " { " + body + " }");
  }

  /**
   * Each link has a name of its own, so that it is not taken for the other side of another link.
   */
  private static String links(ClassMapping<?> mapping, List<MappedRelation> links) {
    return links.stream()
        .map(link -> {
          Indexed index = link.property().index();
          return " %1$s: %2$s @relation(name: \"%3$s_%1$s\") @index(unique: %4$s)"
              .formatted(
                  link.name(),
                  ClassReader.name(link.target()),
                  mapping.name(),
                  index != null && index.unique());
        })
        .sorted()
        .collect(Collectors.joining());
  }

  /** The key has the order of the ID's parts, by which it sorts. It is in no version ID. */
  private static String key(ClassMapping<?> mapping) {
    List<String> names = mapping.ids().stream().map(id -> "\"" + id.name() + "\"").toList();
    return names.isEmpty() ? "" : " @key(fields: " + names + ")";
  }

  private static String fields(List<MappedField> fields) {
    return fields.stream()
        .sorted(Comparator.comparing(MappedField::name))
        .map(TypeText::field)
        .collect(Collectors.joining(" "));
  }

  private static String field(MappedField field) {
    Indexed index = field.index();
    return field.name()
        + ": "
        + (field.needsDecimal() ? "String @decimal" : field.kind().sdl())
        + (field.isCounter() ? " @crdt(type: pncounter)" : "")
        + (index == null ? "" : " @index(unique: " + index.unique() + ")");
  }
}
