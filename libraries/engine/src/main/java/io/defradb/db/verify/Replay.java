package io.defradb.db.verify;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.DagLink;
import io.defradb.dag.SealedBlocks;
import io.defradb.db.apply.DeltaCipher;
import io.defradb.db.apply.DocumentState;
import io.defradb.db.keys.DocumentRecord;
import io.defradb.db.keys.StoredFields;
import io.defradb.db.merge.DeferredFields;
import io.defradb.db.secret.FieldKeys;
import io.defradb.db.txn.Inspection;
import io.defradb.document.DocId;
import io.defradb.document.ReceivedValueValidator;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Calculates a document from the blocks below its heads, and compares it with its stored record.
 * Values that do not follow from those blocks are not compared: values from lenses, fields that
 * wait for a schema or a key, and counters with a cut history. For one thread.
 */
public final class Replay {
  /** The bytes of values that stay in memory between the two passes over a history. */
  private static final int CACHED_BYTES_MAX = 4 << 20;

  private static final int BLOCK_BYTES = 500;

  private final Inspection view;
  private final CollectionVersion collection;
  private final List<CollectionVersion> versions;
  private final DocumentRecord stored;
  private final DocumentRecord replayed;
  private final boolean isCut;
  private final boolean hasOtherValues;
  private final Set<String> withoutKey = new HashSet<>();

  private record Step(Cid cid, long priority, @Nullable Block block) {}

  /**
   * Replays a document.
   *
   * @throws DefraException BLOCK_NOT_FOUND if a block or its encryption key is missing
   */
  public Replay(
      Inspection view,
      StoredBlocks blocks,
      CollectionVersion collection,
      DocId docId,
      DocumentRecord stored) {
    this.view = view;
    this.collection = collection;
    this.versions = view.catalog().versionsOf(collection.collectionId());
    this.stored = stored;
    this.replayed = DocumentRecord.create(docId, view.catalog());
    this.isCut = view.markers(collection, docId).cut() != null;
    this.hasOtherValues =
        !collection.isActive()
            || view.catalog().migrated().contains(collection.collectionId())
            || new DeferredFields(view.transaction().local())
                .hasAny(view.shortId(collection), docId);
    for (Step step : history(blocks)) {
      apply(step.cid, step.block == null ? blocks.require(step.cid) : step.block);
    }
  }

  /** Lists the blocks, parents first. Of a cut history only the heads are certain to exist. */
  private List<Step> history(StoredBlocks blocks) {
    Deque<Cid> open = new ArrayDeque<>();
    stored.heads().forEach(head -> open.add(head.cid()));
    if (isCut) {
      stored
          .fields()
          .values()
          .forEach(field -> field.heads().forEach(head -> open.add(head.cid())));
    }
    Set<Cid> seen = new HashSet<>(open);
    List<Step> steps = new ArrayList<>();
    long bytes = 0;
    while (!open.isEmpty()) {
      Cid cid = open.pop();
      Block block = blocks.require(cid);
      bytes += BLOCK_BYTES + (block.delta() instanceof Delta.Lww lww ? lww.data().length() : 0);
      steps.add(new Step(cid, block.delta().priority(), bytes < CACHED_BYTES_MAX ? block : null));
      if (!isCut) {
        Stream.concat(block.heads().stream(), block.links().stream().map(DagLink::cid))
            .filter(seen::add)
            .forEach(open::push);
      }
    }
    steps.sort(Comparator.comparingLong(Step::priority).thenComparing(Step::cid));
    return steps;
  }

  private void apply(Cid cid, Block block) {
    switch (block.delta()) {
      case Delta.Composite composite -> state(collection).applyComposite(cid, block, composite);
      case Delta.Field field -> applyField(cid, block, field.fieldName(), field.data());
      case Delta.Collection _ -> {}
    }
  }

  private void applyField(Cid cid, Block block, String name, Bytes data) {
    CollectionVersion version =
        collection.indexOf(name) >= 0
            ? collection
            : versions.stream()
                .filter(other -> other.indexOf(name) >= 0)
                .findFirst()
                .orElse(collection);
    CollectionField field = version.field(name).orElse(null);
    if (field != null && field.crdt().isCounter() == block.delta() instanceof Delta.Counter) {
      Bytes value =
          ReceivedValueValidator.orNull(StoredFields.kind(field), plain(block, name, data));
      state(version).applyField(cid, block, value);
    }
  }

  private Bytes plain(Block block, String name, Bytes data) {
    if (SealedBlocks.isSealed(block)) {
      FieldKeys keys = FieldKeys.of(view.transaction(), collection);
      if (keys.keyOf(block).isEmpty()) {
        withoutKey.add(name);
        if (!view.transaction().isReadOnly()) {
          keys.noteApplied(block); // a repaired node requests the key from its peers
        }
      }
      return keys.open(block);
    }
    Bytes plain = DeltaCipher.plain(view.overlay(), block, data);
    if (plain == null) {
      throw new DefraException(
          ErrorCode.BLOCK_NOT_FOUND, "an encryption key is missing", "Field", name);
    }
    return plain;
  }

  private DocumentState state(CollectionVersion version) {
    return new DocumentState(version, replayed, view.catalog()::number);
  }

  /** Returns what differs between the record and the history; empty if they agree. */
  public Optional<String> difference() {
    if (!Set.copyOf(stored.heads()).equals(Set.copyOf(replayed.heads()))) {
      return Optional.of("its heads differ from its history");
    }
    if (stored.isDeleted() != replayed.isDeleted() && (!isCut || replayed.isDeleted())) {
      return Optional.of("its status differs from its history");
    }
    return collection.fields().stream()
        .filter(this::isDetermined)
        .filter(field -> !content(stored, field).equals(content(replayed, field)))
        .findFirst()
        .map(field -> "the field " + field.name() + " differs from its history");
  }

  private List<Object> content(DocumentRecord record, CollectionField field) {
    DocumentRecord.Field found = record.fields().get(number(field));
    return found == null
        ? List.of()
        : List.of(found.value(), found.priority(), Set.copyOf(found.heads()));
  }

  private int number(CollectionField field) {
    return StoredFields.number(collection, field.name());
  }

  private boolean isDetermined(CollectionField field) {
    return !hasOtherValues
        && !withoutKey.contains(field.name())
        && !(isCut && field.crdt().isCounter())
        && versions.stream()
            .allMatch(version ->
                version.indexOf(field.name()) < 0
                    || (StoredFields.number(version, field.name()) == number(field)
                        && StoredFields.kind(version.field(field.name()).orElseThrow())
                            == StoredFields.kind(field)));
  }

  /**
   * Returns the record that the history gives. It keeps the stored values that are not compared.
   */
  public DocumentRecord corrected() {
    Set<Integer> determined =
        collection.fields().stream()
            .filter(this::isDetermined)
            .map(this::number)
            .collect(Collectors.toSet());
    stored
        .fields()
        .forEach((number, field) -> {
          if (!determined.contains(number)) {
            replayed.fields().put(number, field);
          }
        });
    if (isCut && stored.isDeleted()) {
      replayed.setStatus(stored.status());
    }
    return replayed;
  }
}
