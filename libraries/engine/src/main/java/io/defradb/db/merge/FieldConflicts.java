package io.defradb.db.merge;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.db.apply.DocumentState;
import io.defradb.db.keys.DocumentRecord;
import io.defradb.db.keys.Head;
import io.defradb.db.log.Conflict;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects the values that one commit loses or displaces, for its log entry. Not thread-safe. */
final class FieldConflicts {
  private final MergeContext context;
  private final FieldBlocks fields;
  private final List<Conflict> conflicts = new ArrayList<>();

  FieldConflicts(MergeContext context, FieldBlocks fields) {
    this.context = context;
    this.fields = fields;
  }

  List<Conflict> list() {
    return conflicts;
  }

  /** Begins the next commit. */
  void clear() {
    conflicts.clear();
  }

  /**
   * Records a conflict if two commits changed the field concurrently, so that one value is lost.
   * The changes are not concurrent if the block that wrote the previous value is a parent of this
   * one.
   */
  void noteConflict(
      String name, Block block, Bytes plain, DocumentRecord.Field before, boolean isWon) {
    if (before.heads().stream().allMatch(head -> block.heads().contains(head.cid()))) {
      return; // the normal case: no concurrent change
    }
    Cid writer = writer(before);
    Cid other = writer == null || block.heads().contains(writer) ? null : context.commitOf(writer);
    if (other != null && !fields.lacksKey(block)) {
      conflicts.add(new Conflict(name, isWon, other, isWon ? before.value() : plain));
    }
  }

  /**
   * Records a conflict for a value that arrives after the document was deleted. The deletion wins.
   */
  void noteDeleted(String name, Bytes plain, DocumentState state) {
    for (Cid head : state.heads().cids()) {
      Block block = context.source().block(head);
      if (block != null && block.delta() instanceof Delta.Composite tip && tip.isDelete()) {
        conflicts.add(new Conflict(name, false, head, plain));
        return;
      }
    }
  }

  /** Returns the block that wrote the field's value, or {@code null} if it is not available. */
  private @Nullable Cid writer(DocumentRecord.Field field) {
    for (Head head : field.heads()) {
      if (head.height() == field.priority()) {
        Block block = context.source().block(head.cid());
        if (block != null && !fields.lacksKey(block) && fields.plain(block).equals(field.value())) {
          return head.cid();
        }
      }
    }
    return null;
  }
}
