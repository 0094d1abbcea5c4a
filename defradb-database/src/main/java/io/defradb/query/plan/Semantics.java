package io.defradb.query.plan;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.query.filter.ComparisonRules;
import io.defradb.request.Aggregate;
import io.defradb.request.Filter;
import io.defradb.request.Mutation;
import io.defradb.request.Page;
import io.defradb.request.Select;
import io.defradb.request.Selection;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * A strategy interface through which a dialect of the query language changes how the planner
 * interprets filters, row order, pagination and grouping. The default methods implement the plain
 * semantics: filters apply as written, rows without an order come by DocID, and each group selects
 * its own members. A dialect overrides the methods in which it differs. They are called when a
 * request is planned, not for each row.
 */
public interface Semantics {
  Semantics PLAIN = new Semantics() {};

  /** Returns the filter that the rows of {@code select} must pass; null for all rows. */
  default @Nullable Filter filter(
      CollectionVersion collection, Select select, Relations relations) {
    return select.filter();
  }

  /** Returns the filter that related documents must pass; null for all of them. */
  default @Nullable Filter filterOfRelated(Relation relation, @Nullable Filter written) {
    return written;
  }

  /**
   * Returns whether filters, orders and keys of a document ignore those related documents that a
   * selection next to them leaves out of the response.
   */
  default boolean areUnselectedIgnored() {
    return false;
  }

  /**
   * Returns the order of rows where the request leaves it open.
   *
   * @param conditions compiles a filter on a collection
   */
  default RowOrder order(
      Relations relations,
      FieldResolver fields,
      BiFunction<CollectionVersion, Filter, RowCondition> conditions) {
    return RowOrder.BY_DOC_ID;
  }

  /**
   * Returns the rows that a limit and an offset select.
   *
   * @throws DefraException INVALID_REQUEST when they select no range
   */
  default RowRange range(Page page, PagedList list) {
    long offset = Objects.requireNonNullElse(page.offset(), 0L);
    long limit = Objects.requireNonNullElse(page.limit(), Long.MAX_VALUE);
    if (offset < 0 || limit < 0) {
      throw new DefraException(ErrorCode.INVALID_REQUEST, "limit and offset must not be negative");
    }
    return new RowRange(offset, limit);
  }

  /** Returns the fields by which {@code select} can group, null for all; it ignores other keys. */
  default @Nullable Set<String> groupingFields(CollectionVersion collection, Select select) {
    return null;
  }

  /**
   * Returns whether the members of all groups are selected together and then assigned to their
   * groups, which also decides the order of the groups. Otherwise each group selects its members.
   */
  default boolean areGroupsSelectedTogether() {
    return false;
  }

  /** Returns whether the groups inside {@code select} return all members, whatever their limit. */
  default boolean areGroupsUnlimited(CollectionVersion collection, Select select) {
    return false;
  }

  /**
   * Returns the sibling selection whose rows an aggregate uses instead of those of its target.
   *
   * @param siblings all selections of the same object
   * @throws DefraException INVALID_REQUEST when the target needs a sibling that is missing
   */
  default Optional<Select> aggregatedSelection(
      Aggregate aggregate, Aggregate.Target target, List<Selection> siblings) {
    return Optional.empty();
  }

  /** Returns which commits of a changed document a mutation returns, counted from the newest. */
  default RowRange returnedCommits(Mutation mutation) {
    return RowRange.ALL;
  }

  /** Returns the rules for the operands of comparisons. */
  default ComparisonRules comparisons() {
    return ComparisonRules.PLAIN;
  }
}
