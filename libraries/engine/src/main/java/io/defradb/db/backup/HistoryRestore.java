package io.defradb.db.backup;

import io.defradb.acp.Principal;
import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.dag.EncryptionBlock;
import io.defradb.dag.SealedBlocks;
import io.defradb.db.BlockMerger;
import io.defradb.db.CommitAccess;
import io.defradb.db.DocumentSummary;
import io.defradb.db.MergeOutcome;
import io.defradb.db.Transaction;
import io.defradb.db.UnappliedField;
import io.defradb.db.backup.BackupWarnings.Kind;
import io.defradb.db.secret.FieldKeys;
import io.defradb.document.DocId;
import io.defradb.document.DocIds;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Restores documents with their full commit history from a backup in the IPLD CAR format, by
 * merging its commits. The commits are applied like those of a peer: all CIDs and signatures are
 * checked, and documents keep their DocIDs. Existing commits stay unchanged, so a restore can be
 * repeated, or continued after an interruption. Each part holds many complete documents. {@link
 * HistoryImport} checks the file first, and decides which transactions the parts get.
 */
public final class HistoryRestore {
  private static final int UNITS_MAX = 100;
  private static final long BYTES_MAX = BackupMemory.count(16 << 20, 1);
  private static final int COMMITS_MAX = BackupMemory.count(5_000, 2_048);

  /** The memory of a block in addition to its bytes. */
  private static final int BLOCK_OVERHEAD_BYTES = 200;

  private static final int COLLECTIONS_MAX = 100_000;

  private final Transactions transactions;
  private final Principal principal;
  private final BackupWarnings warnings;
  private final Map<Cid, Bytes> fetched = new HashMap<>();
  private final List<Bytes> keys = new ArrayList<>();
  private final Set<Cid> keysExpected = new HashSet<>();
  private final List<HistoryMark.Unit> units = new ArrayList<>();
  private final Map<DocId, FieldKeyList> fieldKeys = new HashMap<>();
  private final Map<String, DocumentSummary> summaries = new HashMap<>();
  private final Map<String, HistoryMark.Rights> carried = new HashMap<>();

  /** The documents of this part that it has created. */
  private final Set<DocId> assigned = new HashSet<>();

  /** Whether a collection had documents before the restore, by its ID. */
  private final Map<String, Boolean> hadDocuments = new HashMap<>();

  private long bytes;

  /** The last block, if it has a secret value. Its key can follow it. */
  private @Nullable Block sealed;

  /** Whether this part has stored pending blocks, so that it ends with the next unit. */
  private boolean hasPending;

  /** The keys of a document's secret values, with the version of one of their blocks. */
  private record FieldKeyList(String versionId, List<EncryptionBlock> keys) {}

  /** The next unit to apply, with the commits that remain if it has begun. */
  private record Position(int unit, List<Cid> left) {}

  /** Runs a part of a restore in a transaction. It may repeat the part after a conflict. */
  @FunctionalInterface
  public interface Transactions {
    <T> T transact(Function<Transaction, T> work);
  }

  /**
   * The result of {@link #check}.
   *
   * @param collections those that have a unit
   * @param values {@code null} unless a JSON export carries the file
   */
  public record Contents(
      List<HistoryMark.Collections.Entry> collections,
      long blocks,
      HistoryMark.@Nullable Values values) {}

  HistoryRestore(Transactions transactions, Principal principal, BackupWarnings warnings) {
    this.warnings = warnings;
    this.transactions = transactions;
    this.principal = principal;
  }

  /**
   * Checks the whole file without changing anything.
   *
   * @throws DefraException INVALID_ARGUMENT
   */
  public static Contents check(InputStream in) throws IOException {
    var car = new CarReader(in);
    List<Cid> roots = car.header();
    CarReader.Section section = car.next();
    boolean isHistory =
        section != null
            && HistoryMark.read(section.bytes()) instanceof HistoryMark.Start
            && roots.equals(List.of(section.cid()));
    if (!isHistory) {
      throw CarReader.corrupt("it does not begin like one");
    }
    long blocks = 0;
    long unitsRead = 0;
    HistoryMark last = null;
    HistoryMark.Values values = null;
    Map<String, HistoryMark.Collections.Entry> described = new HashMap<>();
    Set<String> used = new LinkedHashSet<>();
    for (; section != null; section = car.next()) {
      if (last instanceof HistoryMark.End) {
        throw CarReader.corrupt("it continues after its end");
      }
      last = HistoryMark.read(section.bytes());
      switch (last) {
        case HistoryMark.Collections(var entries) -> {
          described.clear();
          entries.forEach(entry -> described.put(entry.id(), entry));
        }
        case HistoryMark.Values found -> values = found;
        case HistoryMark.Unit unit -> {
          unitsRead++;
          if (used.add(unit.collectionId()) && used.size() > COLLECTIONS_MAX) {
            throw CarReader.corrupt("it has too many collections");
          }
        }
        case null, default -> {}
      }
      blocks++;
    }
    if (!(last instanceof HistoryMark.End end)) {
      throw CarReader.corrupt("the file is truncated");
    }
    if (end.blocks() != blocks - 1 || end.units() != unitsRead) {
      throw CarReader.corrupt("blocks are missing");
    }
    return new Contents(used.stream().map(id -> entry(described, id)).toList(), blocks, values);
  }

  private static HistoryMark.Collections.Entry entry(
      Map<String, HistoryMark.Collections.Entry> described, String id) {
    return described.getOrDefault(id, new HistoryMark.Collections.Entry(id, "", false, List.of()));
  }

  /** Applies all commits of the file. */
  void read(InputStream in) throws IOException {
    var car = new CarReader(in);
    car.header();
    for (CarReader.Section section = car.next(); section != null; section = car.next()) {
      switch (HistoryMark.read(section.bytes())) {
        case null -> take(section);
        case HistoryMark.Unit unit -> {
          units.add(unit);
          if (units.size() >= UNITS_MAX || bytes > BYTES_MAX / 2 || hasPending) {
            apply();
          }
        }
        case HistoryMark.Rights rights -> carried.put(rights.docId(), rights);
        case HistoryMark.Summary(String docId, var state) -> summaries.put(docId, state);
        default -> {}
      }
      if (Math.max(carried.size(), summaries.size()) > UNITS_MAX) {
        throw CarReader.corrupt("it has rights or summaries without documents");
      }
    }
    apply();
  }

  private void take(CarReader.Section section) {
    byte[] raw = section.bytes().unsafeArray();
    bytes += raw.length + BLOCK_OVERHEAD_BYTES;
    Block last = sealed;
    sealed = null;
    if (last != null && section.cid().equals(last.encryption())) {
      EncryptionBlock key = EncryptionBlock.decode(raw);
      fieldKeys
          .computeIfAbsent(
              key.docId(), _ -> new FieldKeyList(last.delta().schemaVersionId(), new ArrayList<>()))
          .keys
          .add(key);
      return;
    }
    if (keysExpected.contains(section.cid())) {
      keys.add(section.bytes());
      return;
    }
    fetched.put(section.cid(), section.bytes());
    if (bytes > BYTES_MAX) {
      keep();
    }
    if (BlockCodec.isCommit(raw)) {
      Block block = BlockCodec.decode(raw);
      if (SealedBlocks.isSealed(block)) {
        sealed = block;
      } else if (block.encryption() != null) {
        keysExpected.add(block.encryption());
      }
    }
  }

  /** Stores the blocks of a unit that is too large for memory as pending blocks. */
  private void keep() {
    transactions.transact(transaction -> {
      BlockMerger merger = transaction.merger();
      keys.forEach(merger::keepKey);
      fieldKeys.forEach((docId, list) ->
          collectionOf(transaction, list.versionId)
              .filter(it -> transaction.markers().erasedAt(it.collectionId(), docId).isEmpty())
              .ifPresent(it -> merger.keepFieldKeys(it, list.keys)));
      fetched.forEach((cid, block) -> {
        if (!isErased(transaction, block)) {
          merger.keep(cid, block);
        }
      });
      return true;
    });
    clearBlocks();
    hasPending = true;
  }

  private void clearBlocks() {
    fetched.clear();
    keys.clear();
    keysExpected.clear();
    fieldKeys.clear();
    bytes = 0;
  }

  private static Optional<CollectionVersion> collectionOf(
      Transaction transaction, String versionId) {
    return transaction
        .catalog()
        .byVersionId(versionId)
        .flatMap(version -> transaction.catalog().activeById(version.collectionId()));
  }

  private static boolean isErased(Transaction transaction, Bytes block) {
    if (!BlockCodec.isCommit(block.unsafeArray())) {
      return false;
    }
    Delta delta = BlockCodec.decode(block.unsafeArray()).delta();
    DocId docId = CommitAccess.docId(delta);
    return docId != null
        && collectionOf(transaction, delta.schemaVersionId())
            .flatMap(version -> transaction.markers().erasedAt(version.collectionId(), docId))
            .isPresent();
  }

  private void apply() {
    var next = new Position(0, List.of());
    while (next.unit < units.size()) {
      Position from = next;
      next = transactions.transact(transaction -> apply(transaction, from));
    }
    units.clear();
    carried.clear();
    summaries.clear();
    assigned.clear();
    clearBlocks();
    hasPending = false;
  }

  /** Applies units, up to the first one that does not fit into this transaction. */
  private Position apply(Transaction transaction, Position from) {
    BlockMerger merger = transaction.merger();
    keys.forEach(merger::keepKey);
    for (int i = from.unit; i < units.size(); i++) {
      HistoryMark.Unit unit = units.get(i);
      CollectionVersion collection = collection(transaction, unit.collectionId());
      try {
        List<Cid> left =
            apply(transaction, merger, collection, unit, i == from.unit ? from.left : List.of());
        if (!left.isEmpty()) {
          return new Position(i, left);
        }
      } catch (DefraException failure) {
        DefraException named = failure.with("Collection", collection.name());
        throw unit.docId() == null ? named : named.with("DocID", unit.docId());
      }
    }
    return new Position(units.size(), List.of());
  }

  /**
   * Applies one stage of a unit, and returns the commits that remain to be merged.
   *
   * @param stages the result of the previous call; empty at first
   */
  private List<Cid> apply(
      Transaction transaction,
      BlockMerger merger,
      CollectionVersion collection,
      HistoryMark.Unit unit,
      List<Cid> stages) {
    hadDocuments.computeIfAbsent(
        collection.collectionId(), id -> transaction.commits().hasDocuments(collection));
    DocId docId = docId(unit.docId());
    if (docId != null && warnings.noteForgotten(transaction, collection, docId)) {
      return List.of();
    }
    FieldKeyList secrets = fieldKeys.get(docId);
    if (secrets != null) {
      merger.keepFieldKeys(collection, secrets.keys);
    }
    if (docId != null && transaction.commits().tip(collection, docId).isEmpty()) {
      assigned.add(docId);
    } else if (docId != null && stages.isEmpty() && isStored(merger, unit, docId)) {
      return List.of(); // a repeated import, whose caller need not have rights to the document
    }
    HistoryMark.Rights former =
        assigned.contains(docId) ? formerRights(transaction, collection, unit) : null;
    var rights = new ImportAdmission(transaction, principal, collection, docId, former);
    List<Cid> left = merge(merger, collection, unit, stages, rights);
    if (rights.registerNew() && carried.containsKey(unit.docId())) {
      warnings.add(Kind.NEW_OWNER, collection.name());
    }
    if (docId != null && left.isEmpty()) {
      for (UnappliedField unapplied : merger.unappliedFields(collection, docId)) {
        warnings.add(Kind.UNAPPLIED, collection.name() + "." + unapplied.field());
      }
      FieldKeys.of(transaction, collection)
          .missing(docId, COMMITS_MAX)
          .forEach(key -> warnings.add(Kind.SEALED, collection.name() + "." + key.field()));
    }
    return left;
  }

  private static boolean isStored(BlockMerger merger, HistoryMark.Unit unit, DocId docId) {
    merger.select(unit.collectionId(), docId);
    return unit.heads().stream().allMatch(merger::isApplied);
  }

  /** Merges a unit's summary or its next stage, and returns the stages that remain. */
  private List<Cid> merge(
      BlockMerger merger,
      CollectionVersion collection,
      HistoryMark.Unit unit,
      List<Cid> stages,
      ImportAdmission rights) {
    DocId docId = docId(unit.docId());
    DocumentSummary summary = summaries.get(unit.docId());
    if (docId != null && summary != null) {
      Runnable onInexact = () -> warnings.add(Kind.INEXACT, collection.name());
      return left(
          collection, merger.mergeSummary(collection, docId, summary, fetched, rights, onInexact));
    }
    List<Cid> tips = stages.isEmpty() ? unit.heads() : stages;
    if (tips.isEmpty()) {
      return tips;
    }
    MergeOutcome outcome = merger.merge(collection, tips.getFirst(), fetched, COMMITS_MAX, rights);
    return Stream.concat(left(collection, outcome).stream(), tips.stream().skip(1)).toList();
  }

  private List<Cid> left(CollectionVersion collection, MergeOutcome outcome) {
    if (!(outcome instanceof MergeOutcome.Applied applied)) {
      throw CarReader.corrupt(
          outcome instanceof MergeOutcome.MissingKeys
              ? "a key is missing"
              : "a commit's blocks are missing");
    }
    if (!applied.violations().isEmpty()) {
      boolean isMixed = hadDocuments.getOrDefault(collection.collectionId(), true);
      warnings.add(isMixed ? Kind.NOT_UNIQUE : Kind.NOT_UNIQUE_IN_FILE, collection.name());
    }
    return applied.left();
  }

  /** Returns the rights that a unit's document gets if it is new; {@code null} = the caller's. */
  private HistoryMark.@Nullable Rights formerRights(
      Transaction transaction, CollectionVersion collection, HistoryMark.Unit unit) {
    HistoryMark.Rights rights = carried.get(unit.docId());
    return rights != null && CarriedRights.areApplied(transaction, principal, collection, rights)
        ? rights
        : null;
  }

  private static @Nullable DocId docId(@Nullable String text) {
    return text == null ? null : DocIds.parse(text);
  }

  private static CollectionVersion collection(Transaction transaction, String collectionId) {
    return transaction
        .catalog()
        .activeById(collectionId)
        .orElseThrow(() ->
            new DefraException(
                ErrorCode.COLLECTION_NOT_FOUND,
                "the collection of a history does not exist, add its schema first",
                "CollectionID",
                collectionId));
  }
}
