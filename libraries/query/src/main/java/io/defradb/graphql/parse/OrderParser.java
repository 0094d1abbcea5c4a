package io.defradb.graphql.parse;

import io.defradb.request.Order;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Converts the {@code order} argument of a GraphQL query into a list of sort fields and directions.
 * The argument is a list of nested objects with one member each.
 */
final class OrderParser {
  private static final String ALIAS = "_alias";

  private OrderParser() {}

  /**
   * Parses an order and skips empty and null conditions.
   *
   * @param inputValue the order; null for none
   */
  static @Nullable List<Order> parse(@Nullable InputValue inputValue) {
    if (inputValue == null) {
      return null;
    }
    var orders = new ArrayList<Order>();
    for (InputValue condition : inputValue.items()) {
      Order order = condition(condition, List.of());
      if (order != null) {
        orders.add(order);
      }
    }
    return orders;
  }

  private static @Nullable Order condition(InputValue inputValue, List<String> path) {
    Map<String, InputValue> members = inputValue.members();
    if (members.isEmpty()) {
      return null;
    }
    if (members.size() > 1) {
      throw RequestErrors.of("each order argument can only define one field");
    }
    Map.Entry<String, InputValue> member = members.entrySet().iterator().next();
    var deeper = new ArrayList<>(path);
    deeper.add(member.getKey());
    InputValue value = member.getValue();
    if (value.isNull()) {
      return null;
    }
    if (value.isObject()) {
      return condition(value, deeper);
    }
    if (member.getKey().equals(ALIAS) || value.text().isEmpty()) {
      throw RequestErrors.of("invalid order input");
    }
    return new Order(deeper, isDescending(value));
  }

  static boolean isDescending(InputValue direction) {
    return switch (direction.text()) {
      case "ASC" -> false;
      case "DESC" -> true;
      default -> throw RequestErrors.of("invalid order direction");
    };
  }
}
