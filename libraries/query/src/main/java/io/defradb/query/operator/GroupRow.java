package io.defradb.query.operator;

import io.defradb.db.StoredDocument;
import io.defradb.document.FieldKind;
import io.defradb.document.JsonWriter;
import io.defradb.document.Value;
import io.defradb.query.plan.Relation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A query result row that represents one {@code groupBy} group: the input rows with equal keys. Its
 * fields are those of its last member, as in the Go node.
 */
final class GroupRow extends Row {
  private static final long OVERHEAD_BYTES = 256;

  private Row last;
  private final List<Row> members = new ArrayList<>();
  private final Map<Integer, List<Row>> assigned = new HashMap<>(0);

  GroupRow(Row first) {
    this.last = first;
  }

  /** Updates the group's fields from a row without storing it as a member. */
  void pass(Row row) {
    last = row;
  }

  void add(Row member) {
    last = member;
    members.add(member);
  }

  /** Assigns a row to the group, for the selection of members with that slot. */
  void assign(int slot, Row row) {
    assigned.computeIfAbsent(slot, it -> new ArrayList<>()).add(row);
  }

  @Override
  List<Row> assigned(int slot) {
    return assigned.getOrDefault(slot, List.of());
  }

  @Override
  List<Row> members() {
    return members;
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
    return last.value(index);
  }

  @Override
  void writeValue(int index, FieldKind kind, JsonWriter out) {
    last.writeValue(index, kind, out);
  }
}
