package io.defradb.db.merge;

import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.dag.EncryptionBlock;
import io.defradb.dag.SignatureCheck;
import io.defradb.db.BlockMerger;
import io.defradb.db.CommitAdmission;
import io.defradb.db.CommitReader;
import io.defradb.db.DocumentSummary;
import io.defradb.db.MergeOutcome;
import io.defradb.db.MergeStep;
import io.defradb.db.UnappliedField;
import io.defradb.db.apply.ApplyContext;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.keys.DocumentRecord;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.Space;
import io.defradb.db.retention.marker.ForgottenCommits;
import io.defradb.db.secret.FieldKeys;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import io.defradb.storage.KeyRange;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Merges Merkle-CRDT commits received from peers into the documents in the key-value store, inside
 * one transaction. Not thread-safe.
 */
public final class StoreMerger implements BlockMerger {

  private final ApplyContext target;
  private final CommitReader reader;
  private final LocalState local;
  private final MergeSource source;
  private final MergeContext context;

  /**
   * Creates the merger of a transaction.
   *
   * @param commits reads stored commits
   * @param decoder shared by all transactions
   */
  public StoreMerger(
      ApplyContext target,
      CommitReader commits,
      LocalState local,
      SignatureCheck signatures,
      CommitDecoder decoder) {
    this.target = target;
    this.reader = commits;
    this.local = local;
    this.source = new MergeSource(target, commits, local, decoder);
    this.context = new MergeContext(target.overlay(), source, signatures, local);
  }

  @Override
  public ForgottenCommits select(String collectionId, DocId docId) {
    return source.pruned().select(collectionId, docId);
  }

  /** Usually no commit waits, and no document was removed, which saves a dozen look-ups each. */
  @Override
  public void prepare(String collectionId) {

    target.overlay().expectEmpty(ColumnFamilies.PENDING, KeyRange.ALL);
    target.overlay().expectEmpty(ColumnFamilies.LOCAL, Space.MERGE_WANT.range());
    target.markers().prepare(collectionId);
    target.markers().prepareCreation(collectionId);
  }

  @Override
  public boolean isApplied(Cid cid) {
    return source.isApplied(cid);
  }

  @Override
  public boolean isStored(Cid cid) {
    return source.isStored(cid);
  }

  @Override
  public Block decode(Cid cid, Bytes raw) {
    return source.decode(cid, raw);
  }

  @Override
  public void useStep(MergeStep step) {
    source.useStep(step);
  }

  @Override
  public void useDecoded(Map<Cid, Block> blocks) {
    source.useDecoded(blocks);
  }

  @Override
  public Set<Cid> awaitedKeys(Cid cid, Block commit) {
    return source.awaitedKeys(cid, commit);
  }

  @Override
  public void keep(Cid cid, Bytes block) {
    if (!source.isStored(cid)) {
      target.overlay().put(ColumnFamilies.PENDING, source.pendingKey(cid), block.unsafeArray());
    }
  }

  @Override
  public void drop(Cid cid) {
    target.overlay().delete(ColumnFamilies.PENDING, source.pendingKey(cid));
  }

  @Override
  public void keepKey(Bytes encryptionBlock) {
    byte[] bytes = encryptionBlock.unsafeArray();
    EncryptionBlock.decode(bytes);
    target
        .overlay()
        .put(ColumnFamilies.ENCRYPTION, BlockCodec.cid(bytes).digest().unsafeArray(), bytes);
  }

  @Override
  public void keepFieldKeys(CollectionVersion collection, List<EncryptionBlock> keys) {
    FieldKeys stored = source.fieldKeys(target.catalog().shortId(collection.collectionId()));
    Set<Map.Entry<DocId, String>> opened = new LinkedHashSet<>();
    for (EncryptionBlock key : keys) {
      String field = key.fieldName();
      if (field != null
          && collection.isSecret(field)
          && collection.indexOf(field) >= 0
          && stored.keep(key)) {
        opened.add(Map.entry(key.docId(), field));
      }
    }
    for (Map.Entry<DocId, String> field : opened) {
      DocId docId = field.getKey();
      if (reader.tip(collection, docId).isPresent()) {
        List<Cid> deferred =
            context.deferredFields().of(stored.shortId(), docId).stream()
                .flatMap(chain -> chain.heads().stream())
                .toList();
        applyLate(collection, field.getValue(), new DeferredFields.Chain(docId, deferred));
      }
    }
  }

  @Override
  public @Nullable Bytes key(Cid encryption) {
    byte[] stored =
        target.overlay().getUntracked(ColumnFamilies.ENCRYPTION, encryption.digest().unsafeArray());
    return stored == null ? null : Bytes.wrap(stored);
  }

  @Override
  public MergeOutcome merge(
      CollectionVersion collection,
      Cid tip,
      Map<Cid, Bytes> fetched,
      int commitsMax,
      CommitAdmission admission) {
    source.begin(collection, tip, fetched);
    return new PlannedMerge(context, target, reader, local, collection, tip)
        .run(source.pruned().isReturning() ? AcceptedHistory.RETURNING : admission, commitsMax);
  }

  @Override
  public MergeOutcome mergeSummary(
      CollectionVersion collection,
      DocId docId,
      DocumentSummary summary,
      Map<Cid, Bytes> fetched,
      CommitAdmission admission,
      Runnable onInexact) {
    source.begin(fetched);
    if (select(collection.collectionId(), docId).isErased()) {
      return new MergeOutcome.Applied(0, List.of(), List.of());
    }
    return new SummaryMerge(this, reader, local, context, target, collection, docId, summary)
        .run(fetched.keySet(), admission, onInexact);
  }

  @Override
  public @Nullable DocumentRecord record(CollectionVersion collection, DocId docId) {
    byte[] key = DocumentKey.of(target.catalog().shortId(collection.collectionId()), docId);
    byte[] stored = key == null ? null : target.overlay().get(ColumnFamilies.STATE, key);
    return stored == null ? null : target.decode(docId, stored);
  }

  @Override
  public @Nullable DocId applyLate(
      CollectionVersion collection, String fieldName, @Nullable DocId after, int documentsMax) {
    int shortId = target.catalog().shortId(collection.collectionId());
    List<DeferredFields.Chain> chains =
        context.deferredFields().next(shortId, fieldName, after, documentsMax);
    long bytesMax = target.commits().bytes() + source.step().limits().stepBytes();
    for (DeferredFields.Chain chain : chains) {
      int commits = target.commits().size();
      try {
        target.overlay().atomically(() -> applyLate(collection, fieldName, chain));
      } catch (DefraException failure) {
        if (failure.code().category().isRetryable()) {
          throw failure;
        }
        target.commits().removeFrom(commits); // the field stays unset, and is reported
      }
      if (target.commits().bytes() > bytesMax) {
        return chain.docId();
      }
    }
    return chains.size() < documentsMax ? null : chains.get(documentsMax - 1).docId();
  }

  private void applyLate(
      CollectionVersion collection, String fieldName, DeferredFields.Chain chain) {
    var document = new MergedDocument(context, target, collection, chain.docId());
    document.applyLate(fieldName, chain.heads());
    document.store(violation -> {});
  }

  @Override
  public List<UnappliedField> unappliedFields(CollectionVersion collection, DocId docId) {
    UnappliedFields unapplied = unapplied(collection);
    return context.deferredFields().of(unapplied.shortId(), docId).stream()
        .flatMap(chain -> unapplied.of(chain).stream())
        .toList();
  }

  @Override
  public void scanUnappliedFields(CollectionVersion collection, Predicate<UnappliedField> visitor) {
    scanUnappliedFields(collection, null, visitor);
  }

  @Override
  public void scanUnappliedFields(
      CollectionVersion collection, @Nullable String skipped, Predicate<UnappliedField> visitor) {
    UnappliedFields unapplied = unapplied(collection);
    context
        .deferredFields()
        .scan(
            unapplied.shortId(),
            skipped,
            chain -> unapplied.of(chain).map(visitor::test).orElse(true));
  }

  private UnappliedFields unapplied(CollectionVersion collection) {
    return new UnappliedFields(
        context, collection, target.catalog().shortId(collection.collectionId()));
  }

  @Override
  public Bytes value(Cid fieldBlock) {
    return context.value(source.requireBlock(fieldBlock));
  }

  @Override
  public boolean wasPlainCreation() {
    return source.hasNewDocument() && !context.deferredFields().hasNoted();
  }
}
