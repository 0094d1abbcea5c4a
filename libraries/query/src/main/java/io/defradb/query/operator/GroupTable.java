package io.defradb.query.operator;

import io.defradb.db.index.EqualValues;
import io.defradb.document.Value;
import io.defradb.query.plan.Expression;
import io.defradb.query.plan.PlanNode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The groups of one operator by their keys, with what each group keeps of its members. */
final class GroupTable implements AutoCloseable {
  /** The approximate memory of a collector without its rows. */
  private static final int COLLECTOR_BYTES = 96;

  private final List<Expression> keys;
  private final List<PlanNode.MemberUse> uses;
  private final ExecutionContext executionContext;
  private final Map<Object, Group> byKey = new LinkedHashMap<>();

  /** A group that receives members. */
  static final class Group {
    final GroupRow row;
    final List<MemberCollector> collectors;

    /** The position of its first row in the source. */
    long position;

    private boolean isFinished;

    private Group(GroupRow row, List<MemberCollector> collectors, long position) {
      this.row = row;
      this.collectors = collectors;
      this.position = position;
    }

    Row finish() {
      if (!isFinished) {
        isFinished = true;
        collectors.forEach(MemberCollector::finish);
      }
      return row;
    }
  }

  GroupTable(
      List<Expression> keys, List<PlanNode.MemberUse> uses, ExecutionContext executionContext) {
    this.keys = keys;
    this.uses = uses;
    this.executionContext = executionContext;
  }

  /** Returns the group of a row. A new group gets the given position. */
  Group of(Row row, long position) {
    Object key = key(row.member());
    Group group = byKey.get(key);
    if (group == null) {
      var created = new GroupRow(row, keys);
      group =
          new Group(
              created,
              uses.stream().map(it -> new MemberCollector(created, it, executionContext)).toList(),
              position);
      byKey.put(key, group);
      executionContext.budget().take(created.hold() + collectorBytes());
    }
    return group;
  }

  /** Returns the memory of a group's collectors. The overhead of its row covers the first two. */
  private long collectorBytes() {
    return Math.max(0L, uses.size() - 2L) * COLLECTOR_BYTES;
  }

  Collection<Group> groups() {
    return byKey.values();
  }

  /** Returns the finished groups by their positions. */
  Iterator<Row> rows() {
    List<Group> groups = new ArrayList<>(byKey.values());
    groups.sort(Comparator.comparingLong(it -> it.position));
    return groups.stream().map(Group::finish).iterator();
  }

  private Object key(Row row) {
    if (keys.size() == 1) {
      return keyValue(keys.getFirst(), row);
    }
    var values = new ArrayList<Value>(keys.size());
    for (Expression key : keys) {
      values.add(keyValue(key, row));
    }
    return values;
  }

  private Value keyValue(Expression key, Row row) {
    return EqualValues.key(key.valueKind(), executionContext.evaluator().evaluate(key, row));
  }

  @Override
  public void close() {
    for (Group group : byKey.values()) {
      group.collectors.forEach(MemberCollector::close);
      executionContext.budget().giveBack(group.row.release() + collectorBytes());
    }
    byKey.clear();
  }
}
