package io.defradb.db.merge;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.db.WriteFilter;
import io.defradb.db.apply.DocumentState;
import io.defradb.db.keys.DocumentRecord;
import io.defradb.db.keys.Head;
import io.defradb.db.keys.StoredFields;
import io.defradb.document.FieldKind;
import io.defradb.document.ReceivedValueValidator;
import io.defradb.document.Value;
import io.defradb.document.ValueCbor;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Shows a document as the authors of received commits saw it: without the commits that only this
 * node has, and with the received commits that were added so far. It computes a field only when its
 * value is requested, and stores nothing. Not thread-safe.
 */
final class AuthoredDocument {
  /** Maximum number of stored blocks that are read. */
  private static final int BLOCKS_MAX = 100_000;

  private final MergeContext context;
  private final DocumentState state;
  private final Set<Cid> base;

  /** The received blocks that are not yet in the state, by field name. */
  private final Map<String, List<Cid>> added = new HashMap<>();

  private final Set<String> rewound = new HashSet<>();
  private final Set<String> tested = new HashSet<>();
  private @Nullable Set<Cid> unseen;
  private int blocks;

  /**
   * Creates the version on which the received commits are based.
   *
   * @param record a copy of the stored document, which is modified
   * @param base the applied parents of the received commits
   */
  AuthoredDocument(
      MergeContext context, CollectionVersion collection, DocumentRecord record, Set<Cid> base) {
    this.context = context;
    this.state = new DocumentState(collection, record, version -> 0);
    this.base = base;
  }

  /** Adds a received commit, after its parents. */
  void add(Block commit) {
    commit
        .links()
        .forEach(
            link -> added.computeIfAbsent(link.name(), name -> new ArrayList<>()).add(link.cid()));
  }

  /**
   * Returns false if too much history had to be read or was cut, so that the values are not
   * reliable.
   */
  boolean isExact() {
    return blocks <= BLOCKS_MAX;
  }

  /**
   * Returns whether this version is known to match a filter.
   *
   * @param isPartial whether the version may lack values, such as those of a keyed create. Unset
   *     fields then fail the test, or a filter such as {@code site != south} would always match
   */
  boolean matches(WriteFilter filter, boolean isPartial) {
    tested.clear();
    boolean isMatch =
        filter
            .predicate()
            .test(name -> {
              tested.add(name);
              return value(name);
            });
    boolean isUnknown = isPartial && tested.stream().anyMatch(name -> value(name).isNull());
    return isMatch && !isUnknown && isExact();
  }

  /** Returns the fields that the last call of {@link #matches} has read. */
  Set<String> testedFields() {
    return tested;
  }

  private Value value(String name) {
    int number = StoredFields.number(state.collection(), name);
    if (number >= 0) {
      if (rewound.add(name)) {
        tryRewind(name, number);
      }
      added.getOrDefault(name, List.of()).forEach(cid -> apply(name, cid));
      added.remove(name);
    }
    return value(state.collection(), state.record(), name);
  }

  static Value value(CollectionVersion collection, DocumentRecord record, String name) {
    DocumentRecord.Field field = record.fields().get(StoredFields.number(collection, name));
    return field == null ? Value.NULL : ValueCbor.decode(kind(collection, name), field.value());
  }

  /** Returns the newest blocks of a field whose value was just requested. */
  List<Cid> heads(String name) {
    return state.heads(StoredFields.number(state.collection(), name)).cids();
  }

  private void tryRewind(String name, int number) {
    try {
      rewind(name, number);
    } catch (DefraException missing) {
      if (missing.code() != ErrorCode.BLOCK_NOT_FOUND || !context.source().pruned().isCut()) {
        throw missing;
      }
      blocks = BLOCKS_MAX + 1;
    }
  }

  /** Computes a field again without the blocks that the authors have not seen. */
  private void rewind(String name, int number) {
    List<Cid> heads = state.heads(number).cids();
    if (heads.stream().noneMatch(head -> unseen().contains(head))) {
      return;
    }
    List<Head> kept = new ArrayList<>();
    Set<Cid> visited = new HashSet<>(heads);
    Deque<Cid> open = new ArrayDeque<>(heads);
    while (!open.isEmpty() && ++blocks <= BLOCKS_MAX) {
      Cid cid = open.remove();
      Block block = context.source().requireBlock(cid);
      if (MergeSource.fieldName(block.delta()).equals(name)) {
        if (!unseen().contains(cid)) {
          kept.add(head(cid));
        }
        if (unseen().contains(cid) || block.delta() instanceof Delta.Counter) {
          block.heads().stream().filter(visited::add).forEach(open::add);
        }
      }
    }
    state.forget(number);
    kept.sort(Comparator.comparingLong(Head::height));
    kept.forEach(head -> apply(name, head.cid()));
  }

  /** Returns the field blocks of the applied commits that are not in the history of the base. */
  private Set<Cid> unseen() {
    if (unseen != null) {
      return unseen;
    }
    Set<Cid> found = new HashSet<>();
    Set<Cid> seen = new HashSet<>();
    Set<Cid> concurrent = new HashSet<>(state.heads().cids());
    Set<Cid> visited = new HashSet<>(concurrent);
    concurrent.removeAll(base);
    visited.addAll(base);
    // The highest commit comes first, so all children of a commit have been visited before it.
    var open = new PriorityQueue<>(Comparator.comparingLong(Head::height).reversed());
    visited.forEach(cid -> open.add(head(cid)));
    while (!concurrent.isEmpty() && ++blocks <= BLOCKS_MAX) {
      Cid cid = open.remove().cid();
      Block commit = context.source().requireBlock(cid);
      boolean isConcurrent = concurrent.remove(cid);
      commit.links().forEach(link -> (isConcurrent ? found : seen).add(link.cid()));
      for (Cid parent : commit.heads()) {
        if (visited.add(parent)) {
          open.add(head(parent));
          concurrent.add(parent);
        }
        if (!isConcurrent) {
          concurrent.remove(parent);
        }
      }
    }
    // Concurrent commits that write the same value can share its block.
    open.forEach(head ->
        context.source().requireBlock(head.cid()).links().forEach(link -> seen.add(link.cid())));
    found.removeAll(seen);
    unseen = found;
    return found;
  }

  private Head head(Cid cid) {
    return new Head(cid, context.source().requireBlock(cid).delta().priority());
  }

  private void apply(String name, Cid cid) {
    Block block = context.source().block(cid);
    if (block == null) { // it is shared with a cut commit
      blocks = BLOCKS_MAX + 1;
      return;
    }
    FieldKind kind = kind(state.collection(), name);
    boolean isCounter = state.collection().field(name).orElseThrow().crdt().isCounter();
    // The merge itself rejects a block that does not fit its field.
    if (MergeSource.fieldName(block.delta()).equals(name)
        && isCounter == (block.delta() instanceof Delta.Counter)) {
      state.applyField(cid, block, ReceivedValueValidator.orNull(kind, context.value(block)));
    }
  }

  private static FieldKind kind(CollectionVersion collection, String name) {
    return StoredFields.kind(collection.field(name).orElseThrow());
  }
}
