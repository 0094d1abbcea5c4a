package io.defradb.db.merge;

import io.defradb.dag.Block;
import io.defradb.dag.DagLink;
import io.defradb.db.CommitAdmission;
import io.defradb.db.CommitReader;
import io.defradb.db.MergeOutcome;
import io.defradb.db.account.NoticeStore;
import io.defradb.db.apply.ApplyContext;
import io.defradb.db.apply.CollectionApplier;
import io.defradb.db.identity.Generations;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.keys.DocumentRecord;
import io.defradb.db.local.LocalState;
import io.defradb.db.log.EncodedBlock;
import io.defradb.document.DocId;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.document.ValueCbor;
import io.defradb.error.DefraException;
import io.defradb.heap.PeerMemory;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.SchemaFieldKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Merges one commit with its unapplied history, as far as it fits into one transaction: it plans
 * the merge, asks the admission, and applies the commits. Not thread-safe.
 */
final class PlannedMerge {
  /** A value is held as a block, decoded, in the image of the next change, and in a frame. */
  private static final int VALUE_COPIES = 4;

  private final MergeContext context;
  private final MergeSource source;
  private final ApplyContext target;
  private final CommitReader reader;
  private final LocalState local;
  private final CollectionVersion requested;
  private final Cid tip;
  private final MergePlan plan;

  /** The commits of one transaction, and the estimated memory that they need. */
  private record Part(List<PlannedCommit> commits, long bytes) {}

  PlannedMerge(
      MergeContext context,
      ApplyContext target,
      CommitReader reader,
      LocalState local,
      CollectionVersion requested,
      Cid tip) {
    this.context = context;
    this.source = context.source();
    this.target = target;
    this.reader = reader;
    this.local = local;
    this.requested = requested;
    this.tip = tip;
    this.plan = MergePlan.of(source, tip);
    context.use(plan);
  }

  MergeOutcome run(CommitAdmission admission, int commitsMax) {
    if (!plan.missing().isEmpty()) {
      return new MergeOutcome.MissingBlocks(plan.missing());
    }
    if (!plan.missingKeys().isEmpty()) {
      admission.requireStorable(waiting()); // they are acknowledged before they are applied
      return new MergeOutcome.MissingKeys(plan.missingKeys(), plan.bytes());
    }
    Part part = first(collections(), commitsMax);
    List<PlannedCommit> commits = part.commits;
    if (commits.stream().anyMatch(commit -> commit.collection().policy() != null)) {
      CommitCollections collections = collections();
      var filter = new CommitFilter(context, collections, admission);
      filter.apply(plan);
      if (!filter.refusals().isEmpty()) {
        return applyAuthorized(first(collections, commitsMax), filter, admission);
      }
    }
    List<DefraException> violations = apply(part, admission);
    List<Cid> stages = plan.stages(commits.size(), commitsMax);
    source.pruned().advanceReturn(requested, commits.size(), stages, source::isApplied);
    return new MergeOutcome.Applied(commits.size(), stages, violations);
  }

  /**
   * Returns the commits that lack keys. Their own collections are determined when they are applied.
   */
  private PlannedCommits waiting() {
    return new PlannedCommits(
        context,
        target,
        Stream.concat(plan.steps().stream().map(MergePlan.Step::cid), Stream.of(tip))
            .distinct()
            .map(cid -> new PlannedCommit(context, cid, source.requireBlock(cid), requested))
            .toList());
  }

  private CommitCollections collections() {
    return new CommitCollections(target.catalog(), reader, context, requested, plan.isChain());
  }

  /** Returns the first commits of the plan that fit into one transaction, at least one. */
  private Part first(CommitCollections collections, int commitsMax) {
    List<PlannedCommit> commits = new ArrayList<>();
    Map<DocId, ImageSize> images = new HashMap<>();
    long bytes = 0;
    for (MergePlan.Step next : plan.steps().subList(0, Math.min(plan.steps().size(), commitsMax))) {
      Block block = source.requireBlock(next.cid());
      var commit = new PlannedCommit(context, next.cid(), block, collections.of(block));
      long more = memory(commit, images);
      if (bytes + more > source.step().limits().stepBytes() && !commits.isEmpty()) {
        break;
      }
      bytes += more;
      commits.add(commit);
    }
    return new Part(commits, bytes);
  }

  /** Estimates the memory of a commit. The log gets the whole document with each one. */
  private long memory(PlannedCommit commit, Map<DocId, ImageSize> images) {
    long bytes = 4L * PeerMemory.BLOCK_BYTES;
    DocId docId = commit.docId();
    if (docId == null) {
      return bytes;
    }
    ImageSize image = images.computeIfAbsent(docId, _ -> new ImageSize(storedBytes(commit, docId)));
    for (DagLink link : commit.block().links()) {
      Bytes raw = source.raw(link.cid());
      int length = raw == null ? 0 : raw.length();
      image.add(link.name(), length);
      bytes += (long) VALUE_COPIES * length;
    }
    return bytes + image.bytes;
  }

  /** Saves the look-up for a single commit, whose {@link MergedDocument} counts the record. */
  private int storedBytes(PlannedCommit commit, DocId docId) {
    if (plan.steps().size() == 1 || source.hasNewDocument()) {
      return 0;
    }
    byte[] key =
        DocumentKey.of(target.catalog().shortId(commit.collection().collectionId()), docId);
    byte[] stored = key == null ? null : target.overlay().getUntracked(ColumnFamilies.STATE, key);
    return stored == null ? 0 : stored.length;
  }

  /** The upper bound of a document's size while its fields change. */
  private static final class ImageSize {
    private final Map<String, Integer> largest = new HashMap<>();
    private long bytes;

    ImageSize(int storedBytes) {
      bytes = storedBytes;
    }

    void add(String field, int length) {
      int growth = length - largest.getOrDefault(field, 0);
      if (growth > 0) {
        largest.put(field, length);
        bytes += growth;
      }
    }
  }

  private MergeOutcome applyAuthorized(Part part, CommitFilter filter, CommitAdmission admission) {
    List<PlannedCommit> commits = part.commits;
    List<DefraException> violations = apply(part, admission);
    Set<Cid> applied = commits.stream().map(PlannedCommit::cid).collect(Collectors.toSet());
    return new MergeOutcome.Refused(
        new MergeOutcome.Applied(commits.size(), filter.left(applied), violations),
        filter.refusals());
  }

  /** Applies the commits unless the admission throws. Returns violations of unique indexes. */
  private List<DefraException> apply(Part part, CommitAdmission admission) {
    source.step().use(part.bytes);
    List<PlannedCommit> commits = part.commits;
    Map<DocId, Cid> last = new HashMap<>();
    for (PlannedCommit commit : commits) {
      DocId docId = commit.docId();
      if (docId != null) {
        source.pruned().requireSelected(commit.collection(), docId);
        last.put(docId, commit.cid());
      }
    }
    admission.requireApplicable(new PlannedCommits(context, target, commits));
    Map<DocId, MergedDocument> documents = new LinkedHashMap<>();
    for (PlannedCommit commit : commits) {
      DocId docId = commit.docId();
      if (docId == null) {
        applyCollection(commit);
      } else {
        MergedDocument document =
            documents.computeIfAbsent(
                docId, _ -> new MergedDocument(context, target, commit.collection(), docId));
        boolean isLast = commit.cid().equals(last.get(docId));
        switch (document.apply(commit.cid(), commit.block(), isLast)) {
          case CREATE -> noteGeneration(local, commit.collection(), document);
          case DELETE ->
              DeletedWrites.record(
                  reader,
                  new NoticeStore(local, target.blocks()::log),
                  commit.collection(),
                  docId,
                  document.state().heads().cids(),
                  source.pruned().isReturning());
          case UPDATE -> {}
        }
      }
    }
    List<DefraException> violations = new ArrayList<>();
    documents.values().forEach(document -> document.store(violations::add));
    return violations;
  }

  private void applyCollection(PlannedCommit commit) {
    for (DagLink link : commit.block().links()) {
      if (!source.canBeOf(commit.collection(), source.requireBlock(link.cid()).delta())) {
        throw MergeSource.fault("a collection's commit links to a document of another collection");
      }
    }
    var applier = new CollectionApplier(target, commit.collection());
    context.requireHeight(commit.collection(), commit.block(), applier.heads());
    List<EncodedBlock> blocks = new ArrayList<>();
    String signer = context.store(commit.cid(), commit.block(), blocks);
    applier.apply(commit.cid(), commit.block(), blocks, signer);
  }

  /**
   * Records the generation of a business key, which is derived from the first content of its
   * document.
   */
  static void noteGeneration(
      LocalState local, CollectionVersion collection, MergedDocument document) {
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
