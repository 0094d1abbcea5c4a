package io.defradb.objects.mapping;

import io.defradb.objects.InverseOf;
import io.defradb.objects.ToMany;
import io.defradb.objects.ToOne;
import java.util.List;

/** A {@link ToOne} or {@link ToMany} property of a class. */
public record MappedRelation(MappedField property) {
  static boolean isRelation(Class<?> type) {
    return type == ToOne.class || type == ToMany.class;
  }

  public String name() {
    return property.name();
  }

  public boolean isToOne() {
    return property.valueClass() == ToOne.class;
  }

  /** Returns the field in which a {@link ToOne} stores the DocID. */
  public String linkField() {
    return name() + "_id";
  }

  /** Returns the class of the related objects. */
  public Class<?> target() {
    return property.typeArgument();
  }

  /** Returns the link that fills this {@link ToMany} of a class. Throws INVALID_SCHEMA. */
  public MappedRelation inverse(ClassMapping<?> owner, ClassMapping<?> related) {
    InverseOf named = property.annotation(InverseOf.class);
    List<MappedRelation> links =
        related.links().stream()
            .filter(it ->
                ClassReader.name(it.target()).equals(owner.name())
                    && (named == null || named.value().equals(it.name())))
            .toList();
    ClassReader.require(
        links.size() == 1,
        owner.type(),
        "the relation %s needs one ToOne<%s> in %s; choose among several with @InverseOf, and use a class with two links for many to many"
            .formatted(name(), owner.type().getSimpleName(), related.type().getSimpleName()));
    return links.getFirst();
  }
}
