package io.defradb.db.backup;

import io.defradb.acp.Principal;
import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.dag.DagLink;
import io.defradb.dag.EncryptionBlock;
import io.defradb.dag.SealedBlocks;
import io.defradb.db.CommitAccess;
import io.defradb.db.CommitReader;
import io.defradb.db.Transaction;
import io.defradb.db.backup.BackupWarnings.Kind;
import io.defradb.db.retention.marker.HistoryCut;
import io.defradb.db.secret.FieldKeys;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Writes a backup with the full commit history of all documents that the caller may read, including
 * deleted ones, as an IPLD CAR file. It includes the keys of encrypted documents, just as a JSON
 * export includes their values. Holds the CIDs of one document in memory at a time.
 */
public final class HistoryExport {
  private final Transaction transaction;
  private final CommitReader commits;
  private final CommitAccess access;
  private final Principal principal;

  public HistoryExport(Transaction transaction, Principal principal) {
    this.transaction = transaction;
    this.commits = transaction.commits();
    this.access = new CommitAccess(transaction, principal);
    this.principal = principal;
  }

  /** Writes the complete export, and returns what it leaves out; does not close {@code out}. */
  public BackupWarnings write(List<CollectionVersion> collections, OutputStream out)
      throws IOException {
    return write(collections, null, out);
  }

  /**
   * Writes an export that begins with the description of its types.
   *
   * @param types {@code null} = none
   */
  public BackupWarnings write(
      List<CollectionVersion> collections, @Nullable ExportedTypes types, OutputStream out)
      throws IOException {
    var car = new CarWriter(out);
    byte[] start = new HistoryMark.Start().encode();
    car.header(List.of(BlockCodec.cid(start)));
    car.block(BlockCodec.cid(start), start);
    write(car, new HistoryMark.Collections(collections.stream().map(this::entry).toList()));
    if (types != null) {
      write(car, new HistoryMark.Types(types.json()));
    }
    var omissions = new ExportOmissions(transaction, principal, collections, this::carriesRights);
    Map<String, CollectionVersion> wanted = new HashMap<>();
    for (CollectionVersion collection : collections) {
      wanted.put(collection.collectionId(), collection);
      var fields = new BackupFields(collection);
      for (String key : omissions.outwardKeys(fields)) {
        omissions.warnings().add(Kind.LINK_TARGETS, fields.linkName(key));
      }
    }
    long units = 0;
    Iterator<CommitReader.DocumentHeads> documents = commits.allHeads();
    while (documents.hasNext()) {
      CommitReader.DocumentHeads document = documents.next();
      CollectionVersion collection = wanted.get(document.collectionId());
      if (collection != null && access.isVisible(document.docId())) {
        if (commits.isCut(document.docId())) {
          throw HistoryCut.missing(document.docId());
        }
        String docId = document.docId().text();
        if (carriesRights(collection)) {
          write(car, CarriedRights.read(transaction, collection, document.docId()));
        }
        if (writeHistory(car, document.collectionId(), docId, document.composite())) {
          omissions.warnings().add(Kind.KEYS, collection.name());
        }
        units++;
      }
    }
    for (CollectionVersion collection : collections) {
      // A chain links to every document, so it is useless to a principal that may not read all.
      boolean isShown = collection.policy() == null || principal.isTrusted();
      if (collection.isBranchable() && isShown) {
        writeHistory(car, collection.collectionId(), null, commits.collectionHeads(collection));
        units++;
      }
    }
    write(car, new HistoryMark.End(units, car.blocks()));
    return omissions.warnings();
  }

  private static void write(CarWriter car, HistoryMark mark) throws IOException {
    byte[] bytes = mark.encode();
    car.block(BlockCodec.cid(bytes), bytes);
  }

  /** Only the node itself may learn all owners and relationships. */
  private boolean carriesRights(CollectionVersion collection) {
    return principal.isTrusted() && CarriedRights.areStored(transaction, collection);
  }

  private HistoryMark.Collections.Entry entry(CollectionVersion collection) {
    CollectionVersion first =
        transaction.catalog().byVersionId(collection.collectionId()).orElse(collection);
    List<String> fields =
        first.fields().stream()
            .map(CollectionField::name)
            .filter(name -> !name.equals("_docID"))
            .toList();
    return new HistoryMark.Collections.Entry(
        collection.collectionId(), collection.name(), collection.policy() != null, fields);
  }

  /** Writes a unit, and returns whether it has encrypted commits. */
  private boolean writeHistory(
      CarWriter car, String collectionId, @Nullable String docId, List<Cid> heads)
      throws IOException {
    Set<Cid> seen = new HashSet<>();
    Deque<Cid> open = new ArrayDeque<>();
    heads.forEach(head -> add(head, seen, open));
    boolean isEncrypted = false;
    while (!open.isEmpty()) {
      Cid cid = open.remove();
      Bytes raw = raw(cid);
      car.block(cid, raw.unsafeArray());
      if (!BlockCodec.isCommit(raw.unsafeArray())) {
        continue;
      }
      Block block = BlockCodec.read(raw.unsafeArray());
      Cid encryption = block.encryption();
      if (SealedBlocks.isSealed(block)) {
        writeFieldKey(car, collectionId, block);
      } else if (encryption != null && seen.add(encryption)) {
        writeKey(car, encryption);
        isEncrypted = true;
      }
      Cid signature = block.signature();
      if (signature != null) {
        add(signature, seen, open);
      }
      for (Cid head : block.heads()) {
        add(head, seen, open);
      }
      if (docId != null) { // a chain links to commits of documents, which are in earlier units
        for (DagLink link : block.links()) {
          add(link.cid(), seen, open);
        }
      }
    }
    byte[] mark = new HistoryMark.Unit(collectionId, docId, heads).encode();
    car.block(BlockCodec.cid(mark), mark);
    return isEncrypted;
  }

  private static void add(Cid cid, Set<Cid> seen, Deque<Cid> open) {
    if (seen.add(cid)) {
      open.add(cid);
    }
  }

  /**
   * Writes a key after the first block that needs it. Omits a key that this node never received.
   */
  private void writeKey(CarWriter car, Cid encryption) throws IOException {
    Bytes key = transaction.merger().key(encryption);
    if (key != null) {
      car.block(encryption, key.unsafeArray());
    }
  }

  /** Writes the key of a secret value if the caller may read the field. */
  private void writeFieldKey(CarWriter car, String collectionId, Block sealed) throws IOException {
    CollectionVersion collection = transaction.catalog().activeById(collectionId).orElseThrow();
    var delta = (Delta.Lww) sealed.delta();
    EncryptionBlock key = FieldKeys.of(transaction, collection).keyOf(sealed).orElse(null);
    if (key != null
        && transaction.fields(principal).mayRead(collection, delta.docId(), delta.fieldName())) {
      car.block(Objects.requireNonNull(sealed.encryption()), key.encode());
    }
  }

  private Bytes raw(Cid cid) {
    Bytes raw = commits.raw(cid);
    if (raw == null) {
      throw new DefraException(
          ErrorCode.BLOCK_NOT_FOUND, "a block of the history is missing", "Cid", cid);
    }
    return raw;
  }
}
