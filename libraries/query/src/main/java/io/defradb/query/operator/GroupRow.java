package io.defradb.query.operator;

import io.defradb.db.StoredDocument;
import io.defradb.document.DateTimes;
import io.defradb.document.FieldKind;
import io.defradb.document.JsonWriter;
import io.defradb.document.Value;
import io.defradb.query.plan.Expression;
import io.defradb.query.plan.Relation;
import io.defradb.request.TimeBucket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A query result row that represents one {@code groupBy} group: the input rows with equal keys. Its
 * fields are those of its last member, as in the Go node. A time with a bucket is the start of that
 * bucket.
 */
final class GroupRow extends Row {
  private static final long OVERHEAD_BYTES = 256;

  private Row last;
  private final List<Expression> keys;
  private final Map<Integer, List<Row>> assigned = new HashMap<>(0);

  GroupRow(Row first, List<Expression> keys) {
    this.keys = keys;
    this.last = first;
  }

  /** Updates the group's fields from a row without storing it as a member. */
  void pass(Row row) {
    last = row;
  }

  /** Sets the rows of the selection of members with that slot. */
  void assign(int slot, List<Row> rows) {
    assigned.put(slot, rows);
  }

  @Override
  List<Row> assigned(int slot) {
    return assigned.getOrDefault(slot, List.of());
  }

  @Override
  Row member() {
    return last.member();
  }

  @Override
  @Nullable StoredDocument document() {
    return last.document();
  }

  @Override
  @Nullable CommitRow commit() {
    return last.commit();
  }

  @Override
  List<Row> embedded(Relation relation) {
    return last.embedded(relation);
  }

  @Override
  long heldBytes() {
    return OVERHEAD_BYTES + last.heldBytes();
  }

  @Override
  Value value(int index) {
    Value value = last.value(index);
    TimeBucket bucket = bucket(index);
    return bucket != null && value instanceof Value.Text time
        ? new Value.Text(bucket.format(bucket.start(DateTimes.instant(time.value()))))
        : value;
  }

  private @Nullable TimeBucket bucket(int index) {
    for (Expression key : keys) {
      if (key instanceof Expression.BucketStart start && start.time().index() == index) {
        return start.bucket();
      }
    }
    return null;
  }

  @Override
  void writeValue(int index, FieldKind kind, JsonWriter out) {
    if (bucket(index) == null) {
      last.writeValue(index, kind, out);
    } else {
      out.value(value(index));
    }
  }
}
