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
import org.jspecify.annotations.Nullable;

/**
 * A node of a query plan tree, such as a scan, index lookup, filter, sort or limit, which describes
 * how rows are produced. Leaves read rows; every other node transforms those of its {@code source}.
 * Immutable; {@code operator.Operators} turns a node into a running operator.
 */
public sealed interface PlanNode {
  /** The kinds of nodes, for exhaustive switches. */
  enum Kind {
    SCAN,
    DOC_ID_LOOKUP,
    INDEX_LOOKUP,
    KEY_LOOKUP,
    INDEX_RANGE,
    ORDERED_RANGE,
    AS_OF,
    VIEW,
    KEPT_VIEW,
    RELATED,
    GROUP_MEMBERS,
    DEALT,
    COMMIT_SCAN,
    DOCUMENT_COMMITS,
    FILTER,
    SORT,
    LIMIT,
    GROUP
  }

  Kind kind();

  /** All documents of a collection, by DocID. */
  record Scan(CollectionVersion collection, boolean isDeletedShown) implements PlanNode {
    @Override
    public Kind kind() {
      return Kind.SCAN;
    }
  }

  /** Documents by DocID, in the given order; unknown ones are left out. */
  record DocIdLookup(CollectionVersion collection, List<DocId> docIds, boolean isDeletedShown)
      implements PlanNode {
    public DocIdLookup {
      docIds = DocIdList.copyOf(docIds);
    }

    @Override
    public Kind kind() {
      return Kind.DOC_ID_LOOKUP;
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

    @Override
    public Kind kind() {
      return Kind.INDEX_LOOKUP;
    }
  }

  /** The documents that can have these values of the declared key, sorted by DocID. */
  record KeyLookup(CollectionVersion collection, Map<String, Value> key) implements PlanNode {
    @Override
    public Kind kind() {
      return Kind.KEY_LOOKUP;
    }
  }

  /**
   * The documents of the smallest of several ranges, by DocID. The result may contain others, too.
   *
   * @param fallback the leaf to read if no range is available and faster
   */
  record IndexRange(List<ValueRange> ranges, PlanNode fallback) implements PlanNode {
    public IndexRange {
      ranges = List.copyOf(ranges);
    }

    @Override
    public Kind kind() {
      return Kind.INDEX_RANGE;
    }
  }

  /**
   * The rows of a sort, read from a range that has the order of its first keys.
   *
   * @param descending the directions in which the range is read
   * @param condition the filter below the sort
   * @param alternatives ranges of other indexes that contain all rows, and can be smaller
   * @param sort returns the same rows without the range
   */
  record OrderedRange(
      ValueRange range,
      List<Boolean> descending,
      RowCondition condition,
      List<ValueRange> alternatives,
      Sort sort)
      implements PlanNode {
    public OrderedRange {
      descending = List.copyOf(descending);
      alternatives = List.copyOf(alternatives);
    }

    @Override
    public Kind kind() {
      return Kind.ORDERED_RANGE;
    }
  }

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
      implements PlanNode {
    @Override
    public Kind kind() {
      return Kind.AS_OF;
    }
  }

  /** The rows of a view, computed from its query and its transform when it is read. */
  record View(CollectionVersion view, SelectPlan source) implements PlanNode {
    @Override
    public Kind kind() {
      return Kind.VIEW;
    }
  }

  /** The stored rows of a materialized view, as of its last refresh. */
  record MaterializedView(CollectionVersion view) implements PlanNode {
    @Override
    public Kind kind() {
      return Kind.KEPT_VIEW;
    }
  }

  /** The documents related to the enclosing row. */
  record Related(Relation relation) implements PlanNode {
    @Override
    public Kind kind() {
      return Kind.RELATED;
    }
  }

  /** The members of the enclosing group. */
  record GroupMembers() implements PlanNode {
    @Override
    public Kind kind() {
      return Kind.GROUP_MEMBERS;
    }
  }

  /** The rows that were assigned to the enclosing group for one selection of its members. */
  record GroupSelectionRows(int slot) implements PlanNode {
    @Override
    public Kind kind() {
      return Kind.DEALT;
    }
  }

  /** Commits, in the order in which requests return them. */
  record CommitScan(
      @Nullable String docId,
      @Nullable String cid,
      @Nullable String fieldName,
      boolean isCollectionOnly,
      @Nullable Long depth)
      implements PlanNode {
    @Override
    public Kind kind() {
      return Kind.COMMIT_SCAN;
    }
  }

  /** The composite commits of the enclosing document, newest first. */
  record DocumentCommits() implements PlanNode {
    @Override
    public Kind kind() {
      return Kind.DOCUMENT_COMMITS;
    }
  }

  record Filter(PlanNode source, RowCondition condition) implements PlanNode {
    @Override
    public Kind kind() {
      return Kind.FILTER;
    }
  }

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

    @Override
    public Kind kind() {
      return Kind.SORT;
    }
  }

  record SortKey(Expression expression, boolean isDescending) {}

  /**
   * A range of rows.
   *
   * @param limit maximum number of rows; {@code Long.MAX_VALUE}: unlimited
   */
  record Limit(PlanNode source, long offset, long limit) implements PlanNode {
    @Override
    public Kind kind() {
      return Kind.LIMIT;
    }
  }

  /**
   * One row per distinct combination of keys, in order of first appearance. Its fields are those of
   * its last member.
   *
   * @param isMembersKept whether members are stored; if not, only {@code running} is
   * @param running aggregates that are updated with each member, so that members can be dropped
   * @param groupSelections plans that run over the members of all groups together
   */
  record Group(
      PlanNode source,
      List<Expression> keys,
      boolean isMembersKept,
      List<RunningAggregate> running,
      List<GroupSelection> groupSelections)
      implements PlanNode {
    public Group {
      keys = List.copyOf(keys);
      running = List.copyOf(running);
      groupSelections = List.copyOf(groupSelections);
    }

    @Override
    public Kind kind() {
      return Kind.GROUP;
    }
  }

  /**
   * A plan that runs over the members of all groups; each row is assigned to the group with its
   * keys.
   *
   * @param isDeciding whether this plan decides the order of groups: rows of the source and of this
   *     plan alternate, and a group's first row sets its position
   */
  record GroupSelection(int slot, PlanNode rows, boolean isDeciding) {}

  /**
   * An aggregate that is updated with each member.
   *
   * @param value the aggregated value; null if members are only counted
   */
  record RunningAggregate(int slot, String function, @Nullable Expression value) {}
}
