package io.defradb.db.backup;

import io.defradb.acp.Principal;
import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.dag.EncryptionBlock;
import io.defradb.dag.SealedBlocks;
import io.defradb.db.BlockMerger;
import io.defradb.db.CommitAccess;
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
import java.util.Set;
import java.util.function.Function;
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
  private static final long BYTES_MAX = 16L << 20;
  private static final int COMMITS_MAX = 5_000;
  private static final int COLLECTIONS_MAX = 100_000;

  private final Transactions transactions;
  private final Principal principal;
  private final BackupWarnings warnings;
  private final Map<Cid, Bytes> fetched = new HashMap<>();
  private final List<Bytes> keys = new ArrayList<>();
  private final Set<Cid> keysExpected = new HashSet<>();
  private final List<HistoryMark.Unit> units = new ArrayList<>();
  private final Set<Cid> fieldKeysExpected = new HashSet<>();
  private final Map<DocId, List<EncryptionBlock>> fieldKeys = new HashMap<>();
  private final Map<String, HistoryMark.Rights> carried = new HashMap<>();

  /** The documents of this part that were created for the owners that the file names. */
  private final Set<DocId> assigned = new HashSet<>();

  private long bytes;

  /** Runs a part of a restore in a transaction. It may repeat the part after a conflict. */
  @FunctionalInterface
  public interface Transactions {
    <T> T transact(Function<Transaction, T> work);
  }

  /**
   * The result of {@link #check}.
   *
   * @param collections those that have a unit
   */
  public record Contents(List<HistoryMark.Collections.Entry> collections, long units) {}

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
    Map<String, HistoryMark.Collections.Entry> described = new HashMap<>();
    Set<String> used = new LinkedHashSet<>();
    for (; section != null; section = car.next()) {
      if (last instanceof HistoryMark.End) {
        throw CarReader.corrupt("it continues after its end");
      }
      last = HistoryMark.read(section.bytes());
      if (last instanceof HistoryMark.Collections collections) {
        described.clear();
        collections.entries().forEach(entry -> described.put(entry.id(), entry));
      } else if (last instanceof HistoryMark.Unit unit) {
        unitsRead++;
        if (used.add(unit.collectionId()) && used.size() > COLLECTIONS_MAX) {
          throw CarReader.corrupt("it has too many collections");
        }
      }
      blocks++;
    }
    if (!(last instanceof HistoryMark.End end)) {
      throw CarReader.corrupt("the file is truncated");
    }
    if (end.blocks() != blocks - 1 || end.units() != unitsRead) {
      throw CarReader.corrupt("blocks are missing");
    }
    return new Contents(used.stream().map(id -> entry(described, id)).toList(), unitsRead);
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
      HistoryMark mark = HistoryMark.read(section.bytes());
      if (mark instanceof HistoryMark.Unit unit) {
        units.add(unit);
        if (units.size() >= UNITS_MAX || bytes > BYTES_MAX) {
          apply();
        }
      } else if (mark instanceof HistoryMark.Rights rights) {
        if (carried.size() > UNITS_MAX) {
          throw CarReader.corrupt("it has rights without documents");
        }
        carried.put(rights.docId(), rights);
      } else if (mark == null) {
        take(section);
      }
    }
    apply();
  }

  private void take(CarReader.Section section) {
    byte[] raw = section.bytes().unsafeArray();
    if (fieldKeysExpected.contains(section.cid())) {
      EncryptionBlock key = EncryptionBlock.decode(raw);
      fieldKeys.computeIfAbsent(key.docId(), docId -> new ArrayList<>()).add(key);
      return;
    }
    if (keysExpected.contains(section.cid())) {
      keys.add(section.bytes());
      return;
    }
    if (BlockCodec.isCommit(raw)) {
      Block block = BlockCodec.decode(raw);
      Cid encryption = block.encryption();
      if (encryption != null) {
        (SealedBlocks.isSealed(block) ? fieldKeysExpected : keysExpected).add(encryption);
      }
    }
    fetched.put(section.cid(), section.bytes());
    bytes += raw.length;
    if (bytes > BYTES_MAX) {
      keep();
    }
  }

  /** Stores the blocks of a unit that is too large for memory as pending blocks. */
  private void keep() {
    transactions.transact(transaction -> {
      BlockMerger merger = transaction.merger();
      keys.forEach(merger::keepKey);
      fetched.forEach((cid, block) -> {
        if (!isErased(transaction, block)) {
          merger.keep(cid, block);
        }
      });
      return true;
    });
    fetched.clear();
    keys.clear();
    bytes = 0;
  }

  private static boolean isErased(Transaction transaction, Bytes block) {
    if (!BlockCodec.isCommit(block.unsafeArray())) {
      return false;
    }
    Delta delta = BlockCodec.decode(block.unsafeArray()).delta();
    DocId docId = CommitAccess.docId(delta);
    return docId != null
        && transaction
            .catalog()
            .byVersionId(delta.schemaVersionId())
            .flatMap(version -> transaction.markers().erasedAt(version.collectionId(), docId))
            .isPresent();
  }

  private void apply() {
    int applied = 0;
    while (applied < units.size()) {
      int from = applied;
      applied = transactions.transact(transaction -> apply(transaction, from));
    }
    units.clear();
    carried.clear();
    assigned.clear();
    fetched.clear();
    keys.clear();
    keysExpected.clear();
    fieldKeysExpected.clear();
    fieldKeys.clear();
    bytes = 0;
  }

  /** Applies units and returns the index of the first one that is not complete yet. */
  private int apply(Transaction transaction, int from) {
    BlockMerger merger = transaction.merger();
    keys.forEach(merger::keepKey);
    for (int i = from; i < units.size(); i++) {
      HistoryMark.Unit unit = units.get(i);
      CollectionVersion collection = collection(transaction, unit.collectionId());
      try {
        if (!apply(transaction, merger, collection, unit)) {
          return i;
        }
      } catch (DefraException failure) {
        DefraException named = failure.with("Collection", collection.name());
        throw unit.docId() == null ? named : named.with("DocID", unit.docId());
      }
    }
    return units.size();
  }

  /** Applies as much of a unit as fits into one part. Returns whether it is complete. */
  private boolean apply(
      Transaction transaction,
      BlockMerger merger,
      CollectionVersion collection,
      HistoryMark.Unit unit) {
    DocId docId = docId(unit.docId());
    if (docId != null && transaction.markers().erasedAt(unit.collectionId(), docId).isPresent()) {
      warnings.add(Kind.ERASED, collection.name());
      return true;
    }
    HistoryMark.Rights former = formerRights(transaction, collection, unit);
    if (former != null && docId != null) {
      if (transaction.commits().tip(collection, docId).isEmpty()) {
        assigned.add(docId);
      } else if (unit.heads().stream()
          .allMatch(head -> transaction.commits().entry(head).isPresent())) {
        return true; // a repeated import, whose caller need not have rights to the document
      }
    }
    var rights =
        new ImportAdmission(
            transaction, principal, collection, docId, assigned.contains(docId) ? former : null);
    if (docId != null && fieldKeys.containsKey(docId)) {
      merger.keepFieldKeys(collection, fieldKeys.get(docId));
    }
    boolean isWhole = true;
    for (int i = 0; isWhole && i < unit.heads().size(); i++) {
      MergeOutcome.Applied applied =
          applied(merger.merge(collection, unit.heads().get(i), fetched, COMMITS_MAX, rights));
      if (!applied.violations().isEmpty()) {
        warnings.add(Kind.NOT_UNIQUE, collection.name());
      }
      isWhole = applied.isComplete();
    }
    if (rights.registerNew()) {
      warnings.noteCreated(collection, principal);
    }
    if (docId != null) {
      for (UnappliedField unapplied : merger.unappliedFields(collection, docId)) {
        warnings.add(Kind.UNAPPLIED, collection.name() + "." + unapplied.field());
      }
    }
    if (docId != null && !fieldKeysExpected.isEmpty()) {
      FieldKeys.of(transaction, collection)
          .missing(docId, COMMITS_MAX)
          .forEach(key -> warnings.add(Kind.SEALED, collection.name() + "." + key.field()));
    }
    return isWhole;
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

  private static MergeOutcome.Applied applied(MergeOutcome outcome) {
    if (outcome instanceof MergeOutcome.Applied done) {
      return done;
    }
    throw CarReader.corrupt(
        outcome instanceof MergeOutcome.MissingKeys
            ? "a key is missing"
            : "a commit's blocks are missing");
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
