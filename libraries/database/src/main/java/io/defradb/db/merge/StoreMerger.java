package io.defradb.db.merge;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.dag.DagLink;
import io.defradb.dag.EncryptionBlock;
import io.defradb.dag.SignatureCheck;
import io.defradb.db.BlockMerger;
import io.defradb.db.CommitAuthorizer;
import io.defradb.db.CommitGate;
import io.defradb.db.CommitReader;
import io.defradb.db.LocalState;
import io.defradb.db.MergeOutcome;
import io.defradb.db.UnshownField;
import io.defradb.db.WriteFilters;
import io.defradb.db.apply.ApplyContext;
import io.defradb.db.apply.CollectionApplier;
import io.defradb.db.apply.Commit;
import io.defradb.db.identity.Generations;
import io.defradb.db.keys.BlockLocation;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.keys.DocumentRecord;
import io.defradb.db.log.LogEntry;
import io.defradb.db.marker.ForgottenCommits;
import io.defradb.db.secret.FieldKeys;
import io.defradb.document.DocId;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.document.ValueCbor;
import io.defradb.error.DefraException;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.SchemaFieldKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Merges Merkle-CRDT commits received from peers into the documents in the key-value store, inside
 * one transaction. Not thread-safe.
 */
public final class StoreMerger implements BlockMerger {
  private static final long BYTES_MAX = 32L << 20;

  private final ApplyContext target;
  private final CommitReader reader;
  private final LocalState local;
  private final MergeSource source;
  private final MergeContext context;
  private final CommitDecoder decoder;
  private @Nullable CommitGate gate;
  private @Nullable WriteFilters filters;

  /** A commit to apply, with its collection. */
  private record Step(Cid cid, Block block, CollectionVersion collection) {}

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
    this.decoder = decoder;
    this.source = new MergeSource(target, commits, local, decoder);
    this.context =
        new MergeContext(target.overlay(), source, signatures, new DeferredFields(local));
  }

  @Override
  public ForgottenCommits select(String collectionId, DocId docId) {
    return source.select(collectionId, docId);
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
    return decoder.decode(cid, raw);
  }

  @Override
  public Set<Cid> awaitedKeys(Cid cid, Block commit) {
    return source.awaitedKeys(cid, commit);
  }

  @Override
  public void keep(Cid cid, Bytes block) {
    if (!source.isStored(cid)) {
      target.overlay().put(ColumnFamilies.PENDING, BlockLocation.key(cid), block.unsafeArray());
    }
  }

  @Override
  public void guard(CommitGate gate) {
    this.gate = gate;
  }

  @Override
  public void restrict(WriteFilters filters) {
    this.filters = filters;
  }

  @Override
  public void drop(Cid cid) {
    target.overlay().delete(ColumnFamilies.PENDING, BlockLocation.key(cid));
  }

  @Override
  public void keepKey(Bytes encryptionBlock) {
    byte[] bytes = encryptionBlock.unsafeArray();
    EncryptionBlock.decode(bytes);
    target
        .overlay()
        .put(ColumnFamilies.ENCRYPTION, BlockLocation.key(BlockCodec.cid(bytes)), bytes);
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
        target.overlay().getUntracked(ColumnFamilies.ENCRYPTION, BlockLocation.key(encryption));
    return stored == null ? null : Bytes.wrap(stored);
  }

  @Override
  public MergeOutcome merge(
      CollectionVersion collection,
      Cid tip,
      Map<Cid, Bytes> fetched,
      int commitsMax,
      BiConsumer<CollectionVersion, Block> check) {
    source.begin(collection, tip, fetched);
    MergePlan plan = MergePlan.of(source, tip);
    MergeOutcome missing = missing(plan, collection, tip);
    if (missing != null) {
      return missing;
    }
    List<Step> steps = first(plan, collections(plan, collection), commitsMax);
    steps.forEach(step -> check.accept(step.collection(), step.block()));
    return apply(plan, steps, commitsMax);
  }

  @Override
  public MergeOutcome merge(
      CollectionVersion collection,
      Cid tip,
      Map<Cid, Bytes> fetched,
      int commitsMax,
      CommitAuthorizer authorizer) {
    source.begin(collection, tip, fetched);
    MergePlan plan = MergePlan.of(source, tip);
    MergeOutcome missing = missing(plan, collection, tip);
    if (missing != null) {
      return missing;
    }
    List<Step> steps = first(plan, collections(plan, collection), commitsMax);
    if (source.isReturning()
        || steps.stream().allMatch(step -> step.collection().policy() == null)) {
      return apply(plan, steps, commitsMax);
    }
    CommitCollections collections = collections(plan, collection);
    var commitFilter = new CommitFilter(context, collections, authorizer);
    commitFilter.apply(plan);
    if (commitFilter.refusals().isEmpty()) {
      return apply(plan, steps, commitsMax);
    }
    List<Step> admitted = first(plan, collections, commitsMax);
    List<DefraException> violations = apply(admitted);
    Set<Cid> applied = admitted.stream().map(Step::cid).collect(Collectors.toSet());
    return new MergeOutcome.Refused(
        new MergeOutcome.Applied(admitted.size(), commitFilter.left(applied), violations),
        commitFilter.refusals());
  }

  private @Nullable MergeOutcome missing(MergePlan plan, CollectionVersion collection, Cid tip) {
    if (!plan.missing().isEmpty()) {
      return new MergeOutcome.MissingBlocks(plan.missing());
    }
    if (gate != null) {
      context.noteSuccessors(plan);
    }
    if (plan.missingKeys().isEmpty()) {
      return null;
    }
    // Commits that wait for a key are acknowledged, so the gate must see them now.
    passGate(collection, tip);
    plan.steps().forEach(step -> passGate(collection, step.cid()));
    return new MergeOutcome.MissingKeys(plan.missingKeys());
  }

  private void passGate(CollectionVersion collection, Cid commit) {
    if (gate != null && !source.isReturning()) {
      gate.check(collection, context.author(commit, source.requireBlock(commit)));
    }
  }

  private void passFilters(WriteFilters limits, List<Step> steps) {
    boolean isFiltered = false;
    for (Step step : steps) {
      isFiltered |=
          limits.of(step.collection(), null, context.author(step.cid(), step.block())).isPresent();
    }
    if (!isFiltered) {
      return;
    }
    Map<DocId, List<Step>> documents = new LinkedHashMap<>();
    for (Step step : steps) {
      if (step.block().delta() instanceof Delta.Composite delta) {
        documents.computeIfAbsent(delta.docId(), docId -> new ArrayList<>()).add(step);
      }
    }
    documents.forEach(
        (docId, own) -> {
          CollectionVersion collection = own.get(0).collection();
          byte[] key = DocumentKey.of(target.catalog().shortId(collection.collectionId()), docId);
          byte[] record = key == null ? null : target.overlay().get(ColumnFamilies.STATE, key);
          List<Cid> commits = own.stream().map(Step::cid).toList();
          new WriteFilterCheck(context, limits, collection, docId, record, commits).run();
        });
  }

  private MergeOutcome apply(MergePlan plan, List<Step> steps, int commitsMax) {
    List<DefraException> violations = apply(steps);
    List<Cid> stages = plan.stages(steps.size(), commitsMax);
    if (source.isReturning()) {
      source.advanceReturn(stages);
    }
    return new MergeOutcome.Applied(steps.size(), stages, violations);
  }

  private CommitCollections collections(MergePlan plan, CollectionVersion collection) {
    return new CommitCollections(target.catalog(), reader, context, collection, plan.isChain());
  }

  /** Returns the first steps of the plan that fit into one transaction, at least one. */
  private List<Step> first(MergePlan plan, CommitCollections collections, int commitsMax) {
    List<Step> steps = new ArrayList<>();
    long bytes = 0;
    for (MergePlan.Step next : plan.steps().subList(0, Math.min(plan.steps().size(), commitsMax))) {
      Block block = source.requireBlock(next.cid());
      for (DagLink link : block.links()) {
        Bytes raw = source.raw(link.cid());
        bytes += raw == null ? 0 : raw.length();
      }
      if (bytes > BYTES_MAX && !steps.isEmpty()) {
        break;
      }
      steps.add(new Step(next.cid(), block, collections.of(block)));
    }
    return steps;
  }

  /** Applies the steps. Returns violations of unique indexes. */
  private List<DefraException> apply(List<Step> steps) {
    Map<DocId, Cid> last = new HashMap<>();
    for (Step step : steps) {
      passGate(step.collection(), step.cid());
      if (step.block().delta() instanceof Delta.Composite delta) {
        source.requireSelected(step.collection(), delta.docId());
        if (!source.isReturning()) {
          target.sizeLimits().requireRoom(step.collection());
        }
        last.put(delta.docId(), step.cid());
      }
    }
    if (filters != null && !source.isReturning()) {
      passFilters(filters, steps);
    }
    Map<DocId, MergedDocument> documents = new LinkedHashMap<>();
    for (Step step : steps) {
      if (step.block().delta() instanceof Delta.Composite delta) {
        MergedDocument document =
            documents.computeIfAbsent(
                delta.docId(),
                docId -> new MergedDocument(context, target, step.collection(), docId));
        boolean isLast = step.cid().equals(last.get(delta.docId()));
        LogEntry.Op op = document.apply(step.cid(), step.block(), isLast);
        if (op == LogEntry.Op.CREATE) {
          noteGeneration(step.collection(), document);
        }
      } else {
        applyCollection(step);
      }
    }
    List<DefraException> violations = new ArrayList<>();
    documents.values().forEach(document -> document.store(violations::add));
    return violations;
  }

  @Override
  public @Nullable DocId applyLate(
      CollectionVersion collection, String fieldName, @Nullable DocId after, int documentsMax) {
    int shortId = target.catalog().shortId(collection.collectionId());
    List<DeferredFields.Chain> chains =
        context.deferredFields().next(shortId, fieldName, after, documentsMax);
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
  public List<UnshownField> unshownFields(CollectionVersion collection, DocId docId) {
    UnshownFields unshown = unshown(collection);
    return context.deferredFields().of(unshown.shortId(), docId).stream()
        .flatMap(chain -> unshown.of(chain).stream())
        .toList();
  }

  @Override
  public void scanUnshownFields(CollectionVersion collection, Predicate<UnshownField> visitor) {
    UnshownFields unshown = unshown(collection);
    context
        .deferredFields()
        .scan(unshown.shortId(), chain -> unshown.of(chain).map(visitor::test).orElse(true));
  }

  private UnshownFields unshown(CollectionVersion collection) {
    return new UnshownFields(
        context, collection, target.catalog().shortId(collection.collectionId()));
  }

  @Override
  public Bytes value(Cid fieldBlock) {
    return context.value(source.requireBlock(fieldBlock));
  }

  private void applyCollection(Step step) {
    for (DagLink link : step.block().links()) {
      if (!source.canBeOf(step.collection(), source.requireBlock(link.cid()).delta())) {
        throw MergeSource.fault("a collection's commit links to a document of another collection");
      }
    }
    var applier = new CollectionApplier(target, step.collection());
    context.requireHeight(step.collection(), step.block(), applier.heads());
    List<Commit.Encoded> blocks = new ArrayList<>();
    String signer = context.store(step.cid(), step.block(), blocks);
    applier.apply(step.cid(), step.block(), blocks, signer);
  }

  /**
   * Records the generation of a business key, which is derived from the first content of its
   * document.
   */
  private void noteGeneration(CollectionVersion collection, MergedDocument document) {
    if (collection.field("generation").isEmpty()) {
      return;
    }
    Map<String, Value> content = new HashMap<>();
    for (Map.Entry<Integer, DocumentRecord.Field> entry :
        document.state().record().fields().entrySet()) {
      int place = collection.indexOfNumber(entry.getKey());
      if (place >= 0) {
        CollectionField field = collection.fields().get(place);
        content.put(field.name(), ValueCbor.decode(kind(field), entry.getValue().value()));
      }
    }
    content.values().removeIf(Value::isNull);
    Generations.note(
        local, content, name -> fieldKind(collection, name), collection.collectionId());
  }

  private static @Nullable FieldKind fieldKind(CollectionVersion collection, String name) {
    Optional<CollectionField> field = collection.field(name);
    return field.isEmpty() ? null : kind(field.get());
  }

  private static FieldKind kind(CollectionField field) {
    return field.kind() instanceof SchemaFieldKind.Scalar scalar ? scalar.kind() : FieldKind.ID;
  }
}
