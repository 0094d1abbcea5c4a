package io.defradb.v019.explain;

import io.defradb.document.Value;
import io.defradb.request.Aggregate;
import io.defradb.request.Filter;
import io.defradb.request.Filter.Condition;
import io.defradb.request.Page;
import io.defradb.request.Select;
import io.defradb.request.Selection;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Lists the aggregates, such as {@code _count}, that the Go implementation's query plan would
 * compute for a query, only to produce GraphQL {@code @explain} output. It also lists the
 * sub-selections that they imply. An average includes only set values, and needs a count and a sum.
 */
final class Aggregates {
  static final String AVERAGE = "_avg";
  static final String COUNT = "_count";

  private static final Condition IS_SET = new Condition.Compare("_ne", Value.NULL);

  private Aggregates() {}

  static String nodeName(String function) {
    return function.equals(AVERAGE) ? "averageNode" : function.substring(1) + "Node";
  }

  /**
   * Returns all aggregates; the last one is computed first. The counts and sums that averages need
   * follow the selected aggregates. A selected one with the same filter is reused, whatever its
   * limit and order.
   */
  static List<Aggregate> of(List<Selection> selections) {
    var aggregates = new ArrayList<Aggregate>();
    for (Selection selection : selections) {
      if (selection instanceof Aggregate aggregate) {
        aggregates.add(aggregate);
      }
    }
    for (Aggregate average : List.copyOf(aggregates)) {
      if (average.function().equals(AVERAGE)) {
        List<Aggregate.Target> targets =
            average.targets().stream().map(it -> overSet(average, it)).toList();
        addMissing(new Aggregate(average.responseName(), COUNT, targets), aggregates);
        addMissing(new Aggregate(average.responseName(), "_sum", targets), aggregates);
      }
    }
    return aggregates;
  }

  private static void addMissing(Aggregate needed, List<Aggregate> aggregates) {
    if (aggregates.stream().noneMatch(it -> isSame(it, needed))) {
      aggregates.add(needed);
    }
  }

  private static boolean isSame(Aggregate one, Aggregate other) {
    return one.function().equals(other.function())
        && one.targets().stream()
            .map(Aggregates::written)
            .toList()
            .equals(other.targets().stream().map(Aggregates::written).toList());
  }

  private static List<Value> written(Aggregate.Target target) {
    return List.of(
        new Value.Text(target.host()),
        Value.text(target.field()),
        WrittenFilter.of(target.filter()),
        written(target.elementFilter()));
  }

  private static Value written(@Nullable Condition condition) {
    return condition == null ? ExplainJsonBuilder.EMPTY : WrittenFilter.of(condition);
  }

  private static Aggregate.Target overSet(Aggregate aggregate, Aggregate.Target target) {
    if (!aggregate.function().equals(AVERAGE) || target.isOfAggregates()) {
      return target;
    }
    if (target.field() == null) {
      Condition elements = target.elementFilter();
      Condition isSet = elements == null ? IS_SET : new Condition.All(List.of(elements, IS_SET));
      return new Aggregate.Target(
          target.host(), null, target.filter(), isSet, target.writtenOrder(), target.page());
    }
    var parts = new ArrayList<>(RowFilter.parts(target.filter()));
    parts.add(new Filter.OnField(target.field(), List.of(), IS_SET));
    return new Aggregate.Target(
        target.host(),
        target.field(),
        new Filter.And(parts),
        target.elementFilter(),
        target.writtenOrder(),
        target.page());
  }

  /** Returns the selection that is equivalent to a target. */
  static Select select(Aggregate aggregate, Aggregate.Target target) {
    return overSet(aggregate, target).selected();
  }

  /** Returns a selection of all documents of a relation. */
  static Select select(String name) {
    return new Select(name, name, name, null, null, null, null, null, Page.WHOLE, false, List.of());
  }

  static boolean isAlike(Select a, Select b) {
    return a.name().equals(b.name())
        && WrittenFilter.of(a.filter()).equals(WrittenFilter.of(b.filter()))
        && Objects.equals(a.writtenOrder(), b.writtenOrder())
        && a.page().isGiven() == b.page().isGiven()
        && LimitStep.limit(a.page()) == LimitStep.limit(b.page())
        && LimitStep.offset(a.page()) == LimitStep.offset(b.page());
  }

  /** Returns the selections of group members, including those that aggregates imply. */
  static List<Select> groups(List<Selection> selections) {
    var groups = new ArrayList<Select>();
    for (Selection selection : selections) {
      if (selection instanceof Select group && group.name().equals(Select.GROUP)) {
        groups.add(group);
      }
    }
    for (Selection selection : selections) {
      if (selection instanceof Aggregate aggregate) {
        for (Aggregate.Target target : aggregate.targets()) {
          Select wanted = select(aggregate, target);
          if (target.host().equals(Select.GROUP)
              && !target.isOfAggregates()
              && groups.stream().noneMatch(it -> isAlike(it, wanted))) {
            groups.add(wanted);
          }
        }
      }
    }
    return groups;
  }

  /** Describes the targets of an aggregate, as they are shown for a function. */
  static Value sources(String function, Aggregate aggregate) {
    if (function.equals(AVERAGE)) {
      return ExplainJsonBuilder.EMPTY;
    }
    return ExplainJsonBuilder.of(
        "sources",
        ExplainJsonBuilder.list(
            aggregate.targets(), it -> source(function.equals(COUNT), aggregate, it)));
  }

  private static Value source(boolean isCounted, Aggregate aggregate, Aggregate.Target target) {
    ExplainJsonBuilder source =
        new ExplainJsonBuilder()
            .with("fieldName", target.host())
            .with("filter", filter(aggregate, target));
    return isCounted
        ? source.done()
        : source.with("childFieldName", Value.text(target.field())).done();
  }

  private static Value filter(Aggregate aggregate, Aggregate.Target target) {
    Aggregate.Target over = overSet(aggregate, target);
    if (target.field() == null && (target.elementFilter() != null || target.filter() == null)) {
      Condition elements = over.elementFilter();
      return elements == null || written(elements).equals(ExplainJsonBuilder.EMPTY)
          ? Value.NULL
          : written(elements);
    }
    Filter filter = over.filter();
    Value whole = WrittenFilter.of(filter);
    if (RowFilter.isComplex(filter) || target.host().equals(Select.GROUP)) {
      return whole;
    }
    Value scanned = WrittenFilter.of(RowFilter.part(filter, false)); // the joins test the rest
    return scanned.isNull() && !whole.isNull() ? ExplainJsonBuilder.EMPTY : scanned;
  }
}
