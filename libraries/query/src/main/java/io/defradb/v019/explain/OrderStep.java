package io.defradb.v019.explain;

import io.defradb.db.StoredDocument;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.request.Order;
import io.defradb.request.Selection;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Imitates the Go implementation's {@code orderNode}, the query plan's sort operator, only to
 * produce GraphQL {@code @explain} output. It reads all input rows before it returns the first. It
 * does not sort them, because their order affects no count.
 */
final class OrderStep extends UnaryStep {
  private final ExplainContext context;
  private final Deque<Optional<StoredDocument>> rows = new ArrayDeque<>();
  private boolean isFilled;

  OrderStep(ExplainContext context, Step source, List<Order> order) {
    super("orderNode", ExplainJsonBuilder.of("orderings", written(order)), source);
    this.context = context;
  }

  /** Replaces aliases in orders by the names they stand for. */
  static @Nullable List<Order> named(@Nullable List<Order> orders, List<Selection> selections) {
    return orders == null ? null : orders.stream().map(it -> named(it, selections)).toList();
  }

  private static Order named(Order order, List<Selection> selections) {
    if (order.path().size() != 2 || !order.path().get(0).equals("_alias")) {
      return order;
    }
    String alias = order.path().get(1);
    String name = WrittenFilter.nameOf(alias, selections);
    if (name == null) {
      throw new DefraException(
          ErrorCode.FIELD_NOT_FOUND, "field or alias not found", "Name", alias);
    }
    return new Order(List.of(name), order.isDescending());
  }

  static Value written(List<Order> order) {
    return ExplainJsonBuilder.list(
        order,
        it ->
            new ExplainJsonBuilder()
                .with("direction", it.isDescending() ? "DESC" : "ASC")
                .with("fields", ExplainJsonBuilder.texts(it.path()))
                .done());
  }

  @Override
  void begin() {
    rows.clear();
    isFilled = false;
    super.begin();
  }

  @Override
  boolean advance() {
    if (isFilled) {
      rows.poll();
      return !rows.isEmpty();
    }
    isFilled = true;
    while (source().next()) {
      context.reserve(1);
      rows.add(Optional.ofNullable(source().document()));
    }
    return !rows.isEmpty();
  }

  @Override
  @Nullable StoredDocument document() {
    Optional<StoredDocument> first = rows.peek();
    return first == null ? null : first.orElse(null);
  }
}
