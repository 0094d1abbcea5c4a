package io.defradb.http.endpoint.changes;

import io.defradb.db.Catalog;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.HttpCall;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Parses and validates the URL query parameters (numbers, lists, enum constants) of an HTTP request
 * to the change feed. An invalid parameter causes an INVALID_ARGUMENT that names it.
 */
record Parameters(HttpCall call) {

  /** Returns {@code null} if the parameter is missing or empty. */
  @Nullable String text(String name) {
    String value = call.query(name);
    return value == null || value.isEmpty() ? null : value;
  }

  String text(String name, String otherwise) {
    String value = text(name);
    return value == null ? otherwise : value;
  }

  long number(String name, long otherwise, long min, long max) {
    String value = text(name);
    if (value == null) {
      return otherwise;
    }
    try {
      long number = Long.parseLong(value);
      if (number >= min && number <= max) {
        return number;
      }
    } catch (NumberFormatException e) {
      throw invalid(name, value, "a number from " + min + " to " + max);
    }
    throw invalid(name, value, "a number from " + min + " to " + max);
  }

  /** Returns items separated by commas; empty if the parameter is missing. */
  List<String> list(String name, int countMax) {
    List<String> items = call.queryList(name);
    if (items.size() > countMax) {
      throw invalid(name, Integer.toString(items.size()), "at most " + countMax + " items");
    }
    return items;
  }

  /** Parses names of constants in lower case, separated by commas. */
  <E extends Enum<E>> Set<E> constants(String name, Class<E> type, Set<E> otherwise) {
    List<String> items = list(name, Integer.MAX_VALUE);
    if (items.isEmpty()) {
      return otherwise;
    }
    var found = EnumSet.noneOf(type);
    for (String item : items) {
      found.add(constant(name, item, type));
    }
    return found;
  }

  static <E extends Enum<E>> E constant(String name, String item, Class<E> type) {
    for (E constant : type.getEnumConstants()) {
      if (constant.name().toLowerCase(Locale.ROOT).equals(item)) {
        return constant;
      }
    }
    throw invalid(name, item, "any of " + EnumSet.allOf(type).toString().toLowerCase(Locale.ROOT));
  }

  /** Rejects names that no collection has had. A dropped collection keeps its entries. */
  static void requireKnown(Collection<String> names, Catalog catalog) {
    for (String name : names) {
      if (catalog.activeByName(name).isEmpty()
          && catalog.all().stream().noneMatch(version -> version.name().equals(name))) {
        throw new DefraException(
            ErrorCode.COLLECTION_NOT_FOUND, "collection not found", "Name", name);
      }
    }
  }

  static DefraException invalid(String name, String value, String wanted) {
    return new DefraException(
        ErrorCode.INVALID_ARGUMENT, "parameter " + name + " must be " + wanted, "Given", value);
  }
}
