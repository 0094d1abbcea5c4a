package io.defradb.db.merge;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.DagLink;
import io.defradb.dag.SealedBlocks;
import io.defradb.db.account.OwnCommits;
import io.defradb.db.account.UnseenConflicts;
import io.defradb.db.apply.ApplyContext;
import io.defradb.db.apply.DocumentApplier;
import io.defradb.db.apply.DocumentState;
import io.defradb.db.apply.HeadSet;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.keys.DocumentRecord;
import io.defradb.db.keys.StoredFields;
import io.defradb.db.log.Conflict;
import io.defradb.db.log.EncodedBlock;
import io.defradb.db.log.LogEntry;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Applies commits received from peers to one local document during a merge. Not thread-safe. */
final class MergedDocument {
  private final MergeContext context;

  private final CollectionVersion collection;
  private final int shortId;
  private final DocId docId;
  private final DocumentApplier applier;
  private final Set<Integer> replayed = new HashSet<>();
  private final FieldBlocks fields;
  private final FieldConflicts conflicts;
  private final FieldReplay history;

  /** Whether the commits are those of a summary, whose parents may be missing. */
  private boolean isSummarized;

  MergedDocument(
      MergeContext context, ApplyContext target, CollectionVersion collection, DocId docId) {
    this.context = context;

    this.collection = collection;
    this.shortId = target.catalog().shortId(collection.collectionId());
    this.docId = docId;
    this.fields = new FieldBlocks(context, collection, shortId, docId);
    this.conflicts = new FieldConflicts(context, fields);
    this.history = new FieldReplay(context, collection, fields);
    byte[] key = DocumentKey.of(shortId, docId);
    if (key == null) {
      throw MergeSource.fault("malformed DocID");
    }
    byte[] stored = target.overlay().get(ColumnFamilies.STATE, key);
    // The record is held as it was, decoded, in an image, and as it will be.
    context.source().step().use(stored == null ? 0 : 4L * stored.length);
    this.applier =
        new DocumentApplier(
            target, collection, docId, key, stored == null ? null : target.decode(docId, stored));
    if (context.source().pruned().isReturning()) {
      applier.logAsReturn(true);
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
    List<EncodedBlock> blocks = new ArrayList<>();
    conflicts.clear();
    for (DagLink link : composite.links()) {
      applyChain(link, cid, blocks);
    }
    String signer = context.store(cid, composite, blocks);
    if (isLast) {
      replay();
    }
    return applier.finish(cid, composite, blocks, signer, recordConflicts(cid));
  }

  /**
   * Applies a commit of a summary, without its parents. It can lack a replaced field block that it
   * shares with a cut commit.
   *
   * @param isConcurrent whether the values that it displaces are conflicts
   * @param correction runs before the commit is logged, and returns the fields that it has changed
   */
  LogEntry.Op applySummarized(
      Cid cid, Block composite, boolean isConcurrent, Supplier<Collection<String>> correction) {
    requireOwn(composite);
    isSummarized = true;
    List<EncodedBlock> blocks = new ArrayList<>();
    conflicts.clear();
    for (DagLink link : composite.links()) {
      if (needsHistory(link.name()) || context.source().isApplied(link.cid())) {
        applyChain(link, cid, blocks);
      } else if (context.source().raw(link.cid()) != null) {
        Block block = context.source().requireBlock(link.cid());
        fields.checkProtection(link.name(), block, true);
        applyField(link.name(), link.cid(), block, cid, blocks);
      }
    }
    String signer = context.store(cid, composite, blocks);
    replay();
    applier.alsoChange(correction.get());
    return applier.finish(
        cid, composite, blocks, signer, isConcurrent ? recordConflicts(cid) : List.of());
  }

  /** Returns the conflicts of a commit, and keeps those with own writes for the application. */
  private List<Conflict> recordConflicts(Cid cid) {
    for (Conflict conflict : conflicts.list()) {
      if (!applier.state().record().isDeleted()
          && !collection.isSecret(conflict.field())
          && context.source().entry(conflict.other()).filter(OwnCommits::isOwn).isPresent()) {
        context
            .unseenConflicts()
            .add(shortId, docId, new UnseenConflicts.Pair(cid, conflict.other()));
      }
    }
    return conflicts.list();
  }

  /** Returns whether the blocks of a field are applied only after their parents. */
  private boolean needsHistory(String name) {
    return !isSummarized || collection.field(name).filter(StoredFields::isFloatCounter).isPresent();
  }

  DocumentApplier applier() {
    return applier;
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
  private void applyChain(DagLink link, Cid composite, List<EncodedBlock> blocks) {
    if (context.source().isApplied(link.cid())) {
      if (context.source().pruned().cutHeight(link.cid()) <= 0) {
        fields.requireField(link.name(), context.source().requireBlock(link.cid()).delta());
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
        fields.checkProtection(name, block, isLinked);
        applyField(name, cid, block, composite, blocks);
      }
    }
  }

  private void applyField(
      String name, Cid cid, Block block, Cid composite, List<EncodedBlock> blocks) {
    fields.requireField(name, block.delta());
    int number = StoredFields.number(collection, name);
    if (needsHistory(name)) {
      context.requireHeight(
          collection, block, number < 0 ? HeadSet.EMPTY : applier.state().heads(number));
    }
    context.store(cid, block, blocks);
    context.noteCommitOf(cid, composite);
    Bytes plain = context.value(block);
    if (!fields.fits(name, plain)) {
      context.deferredFields().noteTypeMismatch(shortId, name, docId, cid, block);
      plain = fields.plain(block);
    } else if (SealedBlocks.isSealed(block)) {
      plain = fields.plain(block);
    }
    if (number >= 0 && !block.heads().isEmpty() && isUnset(number) && needsHistory(name)) {
      replayed.add(number); // the blocks below arrived before the collection had the field
    }
    DocumentRecord.Field current = number < 0 ? null : field(number);
    DocumentState.Effect effect = applier.state().applyField(cid, block, plain);
    if (block.delta() instanceof Delta.Lww && applier.state().record().isDeleted()) {
      conflicts.noteDeleted(name, plain, applier.state());
    } else if (block.delta() instanceof Delta.Lww
        && current != null
        && !current.value().equals(plain)) {
      conflicts.noteConflict(name, block, plain, current, effect == DocumentState.Effect.WON);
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
    history.visit(name, heads, part -> fields.requireField(name, part.block().delta()));
    history.replay(applier.state(), name, heads);
    Cid tip = applier.state().heads().cids().getFirst();
    applier.finishLate(tip, context.source().requireBlock(tip), name);
    context.deferredFields().forget(shortId, name, docId);
    history.visit(
        name,
        heads,
        part -> {
          if (!fields.fits(name, context.value(part.block()))) {
            context
                .deferredFields()
                .noteTypeMismatch(shortId, name, docId, part.cid(), part.block());
          }
        });
  }

  private boolean isUnset(int number) {
    return field(number) == null;
  }

  private DocumentRecord.@Nullable Field field(int number) {
    return applier.state().record().fields().get(number);
  }

  /** Computes the fields again whose blocks arrived out of order. */
  private void replay() {
    for (int number : replayed) {
      String name = collection.fields().get(collection.indexOfNumber(number)).name();
      history.replay(applier.state(), name, applier.state().heads(number).cids());
    }
    replayed.clear();
  }

  void store(Consumer<DefraException> onViolation) {
    applier.store(onViolation);
  }

  DocumentState state() {
    return applier.state();
  }
}
