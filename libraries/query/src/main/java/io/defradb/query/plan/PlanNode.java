package io.defradb.query.plan;

import io.defradb.db.DocIdList;
import io.defradb.db.ValueRange;
import io.defradb.document.DocId;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.IndexDescription;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A node of a query plan tree, such as a scan, index lookup, filter, sort or limit, which describes
 * how rows are produced. Leaves read rows; every other node transforms those of its {@code source}.
 * Immutable; {@code operator.Operators} turns a node into a running operator.
 */
public sealed interface PlanNode {
  /** All documents of a collection, by DocID. */
  record Scan(CollectionVersion collection, boolean isDeletedShown) implements PlanNode {}

  /** Documents by DocID, in the given order; unknown ones are left out. */
  record DocIdLookup(CollectionVersion collection, List<DocId> docIds, boolean isDeletedShown)
      implements PlanNode {
    public DocIdLookup {
      docIds = DocIdList.copyOf(docIds);
    }
  }

  /**
   * Live documents whose first indexed field equals one of the values, in the given order of
   * values.
   */
  record IndexLookup(CollectionVersion collection, IndexDescription index, List<Value> values)
      implements PlanNode {
    public IndexLookup {
      values = List.copyOf(values);
    }
  }

  /** The documents that can have these values of the declared key, sorted by DocID. */
  record KeyLookup(CollectionVersion collection, Map<String, Value> key) implements PlanNode {}

  /**
   * The documents of the smallest choice of ranges, by DocID. The result may contain others, too.
   *
   * @param fallback the leaf to read if no range is available and faster
   */
  record IndexRange(CollectionVersion collection, Ranges.Choice ranges, PlanNode fallback)
      implements PlanNode {}

  /**
   * The rows of a sort, merged from ranges that have the order of its first keys.
   *
   * @param alternatives ranges of other indexes that contain all rows, and can be smaller
   * @param sort returns the same rows without the parts
   */
  record OrderedRange(
      CollectionVersion collection, List<OrderedPart> parts, Ranges.Choice alternatives, Sort sort)
      implements PlanNode {}

  /**
   * One range of an {@link OrderedRange}.
   *
   * @param descending the directions in which the range is read; empty if it has no useful order
   * @param condition selects the rows that this range contributes
   */
  record OrderedPart(ValueRange range, List<Boolean> descending, RowCondition condition) {}

  /**
   * A filtered, sorted or grouped list of a relation, which an index can serve once the enclosing
   * row is known.
   *
   * @param planner plans the rows for the DocID of the enclosing row
   * @param fallback returns the same rows from the whole list
   */
  record RelatedRange(Relation relation, Function<Value, PlanNode> planner, PlanNode fallback)
      implements PlanNode {}

  /**
   * Rows with conditions on related documents, which can be found from these documents.
   *
   * @param rowsWanted the number of rows after which the fallback stops reading
   * @param planner plans the rows, given the join keys of the documents that match some conditions
   * @param fallback returns the same rows by testing each candidate
   */
  record SemiJoin(
      CollectionVersion collection,
      List<RowCondition.HasRelated> conditions,
      long rowsWanted,
      Function<Map<RowCondition, List<Value>>, PlanNode> planner,
      PlanNode fallback)
      implements PlanNode {}

  /**
   * Groups of which only the first members in the order of an index are used.
   *
   * @param ranges contain all members; rows that are equal in the first {@code fields} fields are
   *     in one group
   * @param source the members of all groups
   * @param uses those of the group, each over {@code source} and with a limit
   * @param fallback returns the same groups from all members
   * @param sortKeys those of the sort that follows, if any
   */
  record GroupHeads(
      List<ValueRange> ranges,
      int fields,
      RowSelection source,
      List<MemberUse> uses,
      Group fallback,
      List<SortKey> sortKeys)
      implements PlanNode {
    public GroupHeads sortedBy(List<SortKey> keys) {
      return new GroupHeads(ranges, fields, source, uses, fallback, keys);
    }
  }

  /**
   * A page of groups that are sorted by their keys.
   *
   * @param range contains all members; its first field without a required value is the first key of
   *     the sort
   * @param planner plans the page for the members that have one of some values in that field
   * @param fallback returns the same page from all members
   */
  record GroupPage(
      ValueRange range,
      boolean isDescending,
      RowRange page,
      Function<List<Value>, PlanNode> planner,
      PlanNode fallback)
      implements PlanNode {}

  /**
   * The documents that a commit refers to, as of that commit: one document, or those of a
   * collection.
   *
   * @param cid text, not yet parsed
   * @param docIds the documents to include; null for all
   */
  record AsOf(
      CollectionVersion collection,
      String cid,
      @Nullable List<String> docIds,
      boolean isDeletedShown)
      implements PlanNode {}

  /** The rows of a view, computed from its query and its transform when it is read. */
  record View(CollectionVersion view, SelectPlan source) implements PlanNode {}

  /** The stored rows of a materialized view, as of its last refresh. */
  record MaterializedView(CollectionVersion view) implements PlanNode {}

  /** The documents related to the enclosing row. */
  record Related(Relation relation) implements PlanNode {}

  /**
   * The members of the enclosing groups. Only the {@link Group} above runs plans with this leaf.
   */
  record GroupMembers() implements PlanNode {}

  /** The rows that were assigned to the enclosing group for one selection of its members. */
  record GroupSelectionRows(int slot) implements PlanNode {}

  /** Commits, in the order in which requests return them. */
  record CommitScan(
      @Nullable String docId,
      @Nullable String cid,
      @Nullable String fieldName,
      boolean isCollectionOnly,
      @Nullable Long depth)
      implements PlanNode {}

  /** The composite commits of the enclosing document, newest first. */
  record DocumentCommits() implements PlanNode {}

  record Filter(PlanNode source, RowCondition condition) implements PlanNode {}

  /**
   * Rows sorted by keys; equal rows keep the order of the source.
   *
   * @param rowsWanted number of first rows that are needed; 0: all
   */
  record Sort(PlanNode source, List<SortKey> keys, long rowsWanted) implements PlanNode {
    public Sort {
      keys = List.copyOf(keys);
    }

    /** Returns keys without ties, for a source of documents that is sorted by DocID. */
    public List<SortKey> keysWithDocId() {
      var all = new ArrayList<>(keys);
      all.add(new SortKey(new Expression.Field(Expression.Field.DOC_ID, FieldKind.ID), false));
      return all;
    }
  }

  record SortKey(Expression expression, boolean isDescending) {}

  /**
   * A range of rows.
   *
   * @param limit maximum number of rows; {@code Long.MAX_VALUE}: unlimited
   */
  record Limit(PlanNode source, long offset, long limit) implements PlanNode {}

  /**
   * One row per distinct combination of keys, in order of first appearance. Its fields are those of
   * its last member.
   *
   * @param uses all that the groups keep of their members
   * @param isSortedAfter whether a sort without ties follows, so that any order will do
   * @param isLastMemberUsed whether later steps may read fields other than the keys
   * @param groupsMax the source is read until this many groups have begun; 0: to its end
   */
  record Group(
      PlanNode source,
      List<Expression> keys,
      List<MemberUse> uses,
      boolean isSortedAfter,
      boolean isLastMemberUsed,
      long groupsMax)
      implements PlanNode {
    public Group over(PlanNode other) {
      return new Group(other, keys, uses, isSortedAfter, isLastMemberUsed, groupsMax);
    }

    /** Returns a copy for a source that has the order of the groups, of which some are wanted. */
    public Group endingAt(long groups) {
      return new Group(source, keys, uses, true, isLastMemberUsed, groups);
    }

    /** Returns whether the members of a group are grouped again. */
    public boolean hasInnerGroups() {
      return uses.stream().anyMatch(MemberUse::isOfInnerGroups);
    }
  }

  /**
   * Members that each group lists or aggregates.
   *
   * @param slot where a group stores the members, or the result of the aggregate
   * @param aggregate has the members as a target; null if they are listed
   */
  record MemberUse(int slot, RowSelection members, Expression.@Nullable Aggregated aggregate) {
    public boolean isOfInnerGroups() {
      return !(members.input() instanceof GroupMembers);
    }
  }
}
