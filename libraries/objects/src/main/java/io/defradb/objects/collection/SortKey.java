package io.defradb.objects.collection;

import io.defradb.objects.Property;
import io.defradb.objects.mapping.MappedField;
import java.util.Comparator;

/** A sort key of a query. */
record SortKey<T>(Property<T, ?> property, MappedField field, boolean isDescending)
    implements Comparator<T> {
  SortKey {
    JavaComparison.requireOrder(field);
  }

  /** Returns whether the database sorts the stored values as Java sorts the objects. */
  boolean isStoredInOrder() {
    return !field.isNested() && JavaComparison.isStoredInOrder(field);
  }

  String toGraphql() {
    return "{" + field.name() + (isDescending ? ": DESC}" : ": ASC}");
  }

  @Override
  public int compare(T left, T right) {
    Object first = JavaComparison.unwrap(property.get(isDescending ? right : left));
    return JavaComparison.compare(
        first, JavaComparison.unwrap(property.get(isDescending ? left : right)));
  }
}
