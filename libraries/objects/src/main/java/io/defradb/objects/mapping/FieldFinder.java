package io.defradb.objects.mapping;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.objects.Property;
import java.util.List;
import java.util.function.Predicate;

/** Finds the field that a filter or an order names, in a class or in its nested objects. */
record FieldFinder(Class<?> type, List<MappedField> fields) {
  MappedField find(Property<?, ?> property) {
    if (property instanceof Property.Named<?, ?> named) {
      return find(named.field());
    }
    if (property instanceof Property.Nested<?, ?, ?> nested) {
      return inside(find(nested.outer())).find(nested.inner());
    }
    String accessor = Accessors.name(property);
    return require(accessor, field -> field.hasAccessor(accessor));
  }

  MappedField find(String path) {
    String[] names = path.split("\\.", 2);
    MappedField first = require(names[0], field -> field.name().equals(names[0]));
    return names.length == 1 ? first : inside(first).find(names[1]);
  }

  private static FieldFinder inside(MappedField outer) {
    return new FieldFinder(outer.valueClass(), outer.nestedFields());
  }

  private MappedField require(String name, Predicate<MappedField> test) {
    return fields.stream()
        .filter(test)
        .findFirst()
        .orElseThrow(() ->
            new DefraException(
                ErrorCode.INVALID_ARGUMENT,
                "this is not a stored property; name an accessor or a field, or use Filters.matching",
                "Class",
                type.getName(),
                "Property",
                name));
  }
}
