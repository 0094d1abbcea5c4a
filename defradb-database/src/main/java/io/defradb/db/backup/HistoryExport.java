package io.defradb.db.backup;

import io.defradb.acp.Principal;
import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.dag.DagLink;
import io.defradb.db.CommitAccess;
import io.defradb.db.CommitReader;
import io.defradb.db.Transaction;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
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

  /** Writes the complete export; does not close {@code out}. */
  public void write(List<CollectionVersion> collections, OutputStream out) throws IOException {
    var car = new CarWriter(out);
    byte[] start = new HistoryMark.Start().encode();
    car.header(List.of(BlockCodec.cid(start)));
    car.block(BlockCodec.cid(start), start);
    Set<String> wanted =
        collections.stream().map(CollectionVersion::collectionId).collect(Collectors.toSet());
    long units = 0;
    Iterator<CommitReader.DocumentHeads> documents = commits.allHeads();
    while (documents.hasNext()) {
      CommitReader.DocumentHeads document = documents.next();
      if (wanted.contains(document.collectionId()) && access.isVisible(document.docId())) {
        String docId = document.docId().text();
        unit(car, document.collectionId(), docId, document.composite());
        units++;
      }
    }
    for (CollectionVersion collection : collections) {
      // A chain links to every document, so it is useless to a principal that may not read all.
      boolean isShown = collection.policy() == null || principal.isTrusted();
      if (collection.isBranchable() && isShown) {
        unit(car, collection.collectionId(), null, commits.collectionHeads(collection));
        units++;
      }
    }
    byte[] end = new HistoryMark.End(units, car.blocks()).encode();
    car.block(BlockCodec.cid(end), end);
  }

  private void unit(CarWriter car, String collectionId, @Nullable String docId, List<Cid> heads)
      throws IOException {
    Set<Cid> seen = new HashSet<>();
    Deque<Cid> open = new ArrayDeque<>();
    heads.forEach(head -> add(head, seen, open));
    while (!open.isEmpty()) {
      Cid cid = open.remove();
      Bytes raw = raw(cid);
      car.block(cid, raw.unsafeArray());
      if (!BlockCodec.isCommit(raw.unsafeArray())) {
        continue;
      }
      Block block = BlockCodec.read(raw.unsafeArray());
      Cid encryption = block.encryption();
      if (encryption != null && seen.add(encryption)) {
        key(car, encryption);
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
  }

  private static void add(Cid cid, Set<Cid> seen, Deque<Cid> open) {
    if (seen.add(cid)) {
      open.add(cid);
    }
  }

  /**
   * Writes a key after the first block that needs it. Omits a key that this node never received.
   */
  private void key(CarWriter car, Cid encryption) throws IOException {
    Bytes key = transaction.merger().key(encryption);
    if (key != null) {
      car.block(encryption, key.unsafeArray());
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
