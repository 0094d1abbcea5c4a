package io.defradb.db.merge;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.DagLink;
import io.defradb.dag.SealedBlocks;
import io.defradb.db.CommitAccess;
import io.defradb.db.apply.ApplyContext;
import io.defradb.db.apply.Commit;
import io.defradb.db.apply.DocumentApplier;
import io.defradb.db.apply.DocumentState;
import io.defradb.db.apply.HeadSet;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.keys.DocumentRecord;
import io.defradb.db.keys.Head;
import io.defradb.db.keys.StoredFields;
import io.defradb.db.log.Conflict;
import io.defradb.db.log.LogEntry;
import io.defradb.document.DocId;
import io.defradb.document.ReceivedValueValidator;
import io.defradb.error.DefraException;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Applies commits received from peers to one local document during a merge. Not thread-safe. */
final class MergedDocument {
  private static final Comparator<FieldBlock> BY_PRIORITY =
      (a, b) -> {
        int order =
            Long.compareUnsigned(a.block().delta().priority(), b.block().delta().priority());
        return order != 0 ? order : a.cid().compareTo(b.cid());
      };

  private final MergeContext context;

  private final CollectionVersion collection;
  private final int shortId;
  private final DocId docId;
  private final DocumentApplier applier;
  private final Set<Integer> replayed = new HashSet<>();
  private final List<Conflict> conflicts = new ArrayList<>();

  private record FieldBlock(Cid cid, Block block) {}

  MergedDocument(
      MergeContext context, ApplyContext target, CollectionVersion collection, DocId docId) {
    this.context = context;

    this.collection = collection;
    this.shortId = target.catalog().shortId(collection.collectionId());
    this.docId = docId;
    byte[] key = DocumentKey.of(shortId, docId);
    if (key == null) {
      throw MergeSource.fault("malformed DocID");
    }
    byte[] stored = target.overlay().get(ColumnFamilies.STATE, key);
    this.applier =
        new DocumentApplier(
            target, collection, docId, key, stored == null ? null : DocumentRecord.decode(stored));
    if (context.source().isReturning()) {
      applier.logAsReturn();
    }
  }

  /**
   * Applies a composite whose parents have been applied.
   *
   * @param isLast whether this transaction applies no later one to the document
   * @return the effect on the document
   */
  LogEntry.Op apply(Cid cid, Block composite, boolean isLast) {
    requireOwn(composite);
    context.requireHeight(collection, composite, applier.state().heads());
    List<Commit.Encoded> blocks = new ArrayList<>();
    conflicts.clear();
    for (DagLink link : composite.links()) {
      applyChain(link, cid, blocks);
    }
    String signer = context.store(cid, composite, blocks);
    if (isLast) {
      replay();
    }
    return applier.finish(cid, composite, blocks, signer, conflicts);
  }

  /**
   * Throws PEER_FAULT if the document belongs to another collection, whose readers may differ. A
   * commit with parents belongs elsewhere if this collection does not have the document. A first
   * commit is rejected only if the DocID is not derived from it and another collection has the
   * document; otherwise the first commit received could keep out the genuine one.
   */
  private void requireOwn(Block composite) {
    if (applier.state().heads().heads().isEmpty()
        && (!composite.heads().isEmpty()
            || !new DocIdVerifier(context, collection).isOf(docId, composite)
                && context.source().isDocument(docId))) {
      throw MergeSource.fault("a commit of another collection");
    }
  }

  /**
   * Applies a field's block after the blocks below it. In a collection with twenty or more fields,
   * the Go node also lists heads of other fields as parents, even some of the same commit.
   */
  private void applyChain(DagLink link, Cid composite, List<Commit.Encoded> blocks) {
    if (context.source().isApplied(link.cid())) {
      if (context.source().cutHeight(link.cid()) <= 0) {
        requireField(link.name(), context.source().requireBlock(link.cid()).delta());
      }
      return;
    }
    Deque<Cid> path = new ArrayDeque<>(List.of(link.cid()));
    while (!path.isEmpty()) {
      Cid cid = path.getLast();
      if (context.source().isApplied(cid)) {
        path.removeLast();
        continue;
      }
      Block block = context.source().requireBlock(cid);
      boolean isReady = true;
      for (Cid parent : block.heads()) {
        if (!context.source().isApplied(parent)) {
          path.addLast(parent);
          isReady = false;
        }
      }
      if (isReady) {
        path.removeLast();
        boolean isLinked = cid.equals(link.cid());
        String name = isLinked ? link.name() : MergeSource.fieldName(block.delta());
        admitProtected(name, block, isLinked);
        applyField(name, cid, block, composite, blocks);
      }
    }
  }

  /**
   * Rejects a block that evades its field's policy. Signers are checked by the links of a commit.
   */
  private void admitProtected(String name, Block block, boolean isLinked) {
    boolean isSealed = SealedBlocks.isSealed(block);
    if (!isLinked && (isSealed || collection.fieldPolicies().containsKey(name))) {
      throw MergeSource.fault("no commit links to a change of a protected field")
          .with("Field", name);
    }
    if (isSealed) {
      requireField(name, block.delta());
      context.source().fieldKeys(shortId).noteApplied(block);
    } else if (collection.isSecret(name)) {
      throw MergeSource.fault(
              "the value is not encrypted: give the field its @permission on all nodes")
          .with("Field", name);
    }
  }

  /** Returns whether an old block of a secret field was cut. The heads decide its value. */
  private boolean isCutSecret(String name, Cid cid) {
    return collection.isSecret(name) && context.source().raw(cid) == null;
  }

  private boolean lacksKey(Block block) {
    return SealedBlocks.isSealed(block)
        && context.source().fieldKeys(shortId).keyOf(block).isEmpty();
  }

  private void applyField(
      String name, Cid cid, Block block, Cid composite, List<Commit.Encoded> blocks) {
    requireField(name, block.delta());
    int number = StoredFields.number(collection, name);
    context.requireHeight(
        collection, block, number < 0 ? HeadSet.EMPTY : applier.state().heads(number));
    context.store(cid, block, blocks);
    context.noteCommitOf(cid, composite);
    Bytes plain = context.value(block);
    if (!fits(name, plain)) {
      context.deferredFields().noteMisfit(shortId, name, docId, cid, block);
      plain = plain(block);
    } else if (SealedBlocks.isSealed(block)) {
      plain = plain(block);
    }
    if (number >= 0 && !block.heads().isEmpty() && isUnset(number)) {
      replayed.add(number); // the blocks below arrived before the collection had the field
    }
    DocumentRecord.Field current = number < 0 ? null : field(number);
    DocumentState.Effect effect = applier.state().applyField(cid, block, plain);
    if (block.delta() instanceof Delta.Lww && applier.state().record().isDeleted()) {
      noteDeleted(name, plain);
    } else if (block.delta() instanceof Delta.Lww
        && current != null
        && !current.value().equals(plain)) {
      noteConflict(name, block, plain, current, effect == DocumentState.Effect.WON);
    }
    switch (effect) {
      case OUT_OF_ORDER -> replayed.add(number);
      case UNKNOWN_FIELD -> context.deferredFields().note(shortId, name, docId, cid, block);
      case WON, LOST -> {}
    }
  }

  /**
   * Applies the blocks of a field that arrived before the schema could hold them, from the heads
   * down. Only a value that the field still cannot hold stays deferred.
   */
  void applyLate(String name, List<Cid> deferred) {
    int number = StoredFields.number(collection, name);
    List<Cid> heads = new ArrayList<>(applier.state().heads(number).cids());
    heads.addAll(deferred);
    List<FieldBlock> chain = chain(name, heads);
    chain.forEach(part -> requireField(name, part.block().delta()));
    replay(number, chain);
    Cid tip = applier.state().heads().cids().get(0);
    applier.finishLate(tip, context.source().requireBlock(tip), name);
    context.deferredFields().forget(shortId, name, docId);
    for (FieldBlock part : chain) {
      if (!fits(name, context.value(part.block()))) {
        context.deferredFields().noteMisfit(shortId, name, docId, part.cid(), part.block());
      }
    }
  }

  /** Returns false if the collection has the field, and it cannot hold the value exactly. */
  private boolean fits(String name, Bytes value) {
    int place = collection.indexOf(name);
    return place < 0
        || UnshownFields.fits(StoredFields.kind(collection.fields().get(place)), value);
  }

  private boolean isUnset(int number) {
    return field(number) == null;
  }

  private void requireField(String name, Delta delta) {
    DocId owner =
        delta instanceof Delta.Lww lww
            ? lww.docId()
            : delta instanceof Delta.Counter counter ? counter.docId() : new DocId("");
    if (!owner.equals(docId)
        || !MergeSource.fieldName(delta).equals(name)
        || !context.source().canBeOf(collection, delta)) {
      throw MergeSource.fault("a composite links to a block of another field");
    }
    int fieldIndex = collection.indexOf(name);
    boolean isCounter = delta instanceof Delta.Counter;
    if (fieldIndex >= 0 && collection.fields().get(fieldIndex).crdt().isCounter() != isCounter) {
      throw MergeSource.fault("the delta's type does not match its field").with("Field", name);
    }
  }

  /**
   * Returns the block's decrypted value, or CBOR null if the field cannot hold it; an invalid value
   * would make the collection unreadable.
   */
  private Bytes plain(Block block) {
    Bytes plain =
        SealedBlocks.isSealed(block)
            ? context.source().fieldKeys(shortId).open(block)
            : context.value(block);
    return collection
        .field(MergeSource.fieldName(block.delta()))
        .map(field -> ReceivedValueValidator.orNull(StoredFields.kind(field), plain))
        .orElse(plain);
  }

  /**
   * Records a conflict if two commits changed the field concurrently, so that one value is lost.
   * The changes are not concurrent if the block that wrote the previous value is a parent of this
   * one.
   */
  private void noteConflict(
      String name, Block block, Bytes plain, DocumentRecord.Field before, boolean isWon) {
    if (before.heads().stream().allMatch(head -> block.heads().contains(head.cid()))) {
      return; // the normal case: no concurrent change
    }
    Cid writer = writer(before);
    Cid other = writer == null || block.heads().contains(writer) ? null : context.commitOf(writer);
    if (other != null && !lacksKey(block)) {
      conflicts.add(new Conflict(name, isWon, other, isWon ? before.value() : plain));
    }
  }

  /**
   * Records a conflict for a value that arrives after the document was deleted. The deletion wins.
   */
  private void noteDeleted(String name, Bytes plain) {
    for (Cid head : applier.state().heads().cids()) {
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
        if (block != null && !lacksKey(block) && plain(block).equals(field.value())) {
          return head.cid();
        }
      }
    }
    return null;
  }

  private DocumentRecord.@Nullable Field field(int number) {
    return applier.state().record().fields().get(number);
  }

  /**
   * Recalculates fields whose blocks arrived out of order. Sums of floats depend on the order of
   * their parts, so all parts are added again by priority, then CID. Nodes with the same blocks
   * thus have the same sum.
   */
  private void replay() {
    for (int number : replayed) {
      String name = collection.fields().get(collection.indexOfNumber(number)).name();
      replay(number, chain(name, applier.state().heads(number).cids()));
    }
    replayed.clear();
  }

  private void replay(int number, List<FieldBlock> chain) {
    DocumentState state = applier.state();
    chain.sort(BY_PRIORITY);
    state.forget(number);
    chain.forEach(part -> state.applyField(part.cid(), part.block(), plain(part.block())));
  }

  /** Returns the field's own blocks from {@code heads} down. */
  private List<FieldBlock> chain(String name, List<Cid> heads) {
    List<FieldBlock> chain = new ArrayList<>();
    Set<Cid> seen = new HashSet<>();
    Deque<Cid> open = new ArrayDeque<>(heads);
    while (!open.isEmpty()) {
      Cid cid = open.remove();
      if (seen.add(cid) && !isCutOfAnotherField(name, cid) && !isCutSecret(name, cid)) {
        Block block = context.source().requireBlock(cid);
        if (MergeSource.fieldName(block.delta()).equals(name)
            && docId.equals(CommitAccess.docId(block.delta()))) {
          chain.add(new FieldBlock(cid, block));
          open.addAll(block.heads());
        }
      }
    }
    return chain;
  }

  /**
   * Returns whether a parent of a float counter's block was cut. The counter's own blocks never
   * are.
   */
  private boolean isCutOfAnotherField(String name, Cid parent) {
    return context.source().isCut()
        && collection.field(name).filter(StoredFields::isFloatCounter).isPresent()
        && context.source().raw(parent) == null;
  }

  void store(Consumer<DefraException> onViolation) {
    applier.store(onViolation);
  }

  DocumentState state() {
    return applier.state();
  }
}
