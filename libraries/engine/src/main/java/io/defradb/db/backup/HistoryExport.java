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
import io.defradb.db.DocumentSummary;
import io.defradb.db.Transaction;
import io.defradb.db.backup.BackupWarnings.Kind;
import io.defradb.db.keys.StoredFields;
import io.defradb.db.log.LogEntry;
import io.defradb.db.merge.FirstCommit;
import io.defradb.db.retention.summary.SummaryReader;
import io.defradb.db.retention.summary.SummaryRequest;
import io.defradb.db.secret.FieldKeys;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import java.io.IOException;
import java.io.OutputStream;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Writes the commits of all documents that the caller may read, including deleted ones, as an IPLD
 * CAR file. It includes the keys of encrypted documents, just as a JSON export includes their
 * values. Use an instance once.
 */
final class HistoryExport {
  private final Transaction transaction;
  private final CommitReader commits;
  private final Principal principal;
  private final ExportOmissions omissions;
  private final CarWriter car;
  private long units;

  /** The key that was written last. Most encrypted documents have one key for all blocks. */
  private @Nullable Cid lastKey;

  HistoryExport(ExportOmissions omissions, OutputStream out) {
    this.transaction = omissions.transaction();
    this.commits = transaction.commits();
    this.principal = omissions.principal();
    this.omissions = omissions;
    this.car = new CarWriter(out);
  }

  /**
   * Writes the complete file.
   *
   * @param types {@code null} = none
   * @param values describes the JSON export that carries the file; {@code null} = there is none
   */
  void write(@Nullable ExportedTypes types, HistoryMark.@Nullable Values values)
      throws IOException {
    List<CollectionVersion> collections = omissions.exported();
    var start = new HistoryMark.Start();
    car.header(List.of(BlockCodec.cid(start.encode())));
    write(start);
    write(new HistoryMark.Collections(collections.stream().map(this::entry).toList()));
    if (types != null) {
      write(new HistoryMark.Types(types.json()));
    }
    if (values != null) {
      write(values);
    }
    Map<String, CollectionVersion> wanted = new HashMap<>();
    collections.forEach(collection -> wanted.put(collection.collectionId(), collection));
    Set<String> incomplete = new HashSet<>();
    var access = new CommitAccess(transaction, principal);
    Iterator<CommitReader.DocumentHeads> documents = commits.allHeads();
    while (documents.hasNext()) {
      CommitReader.DocumentHeads document = documents.next();
      CollectionVersion collection = wanted.get(document.collectionId());
      if (collection != null && access.isVisible(document.docId())) {
        writeDocument(collection, document.docId(), document.composite());
      } else if (collection != null) {
        omissions.warnings().add(Kind.UNREADABLE, collection.name());
        incomplete.add(collection.collectionId());
      }
    }
    for (CollectionVersion collection : collections) {
      // A chain links to every document, so it is useless without one of them.
      if (collection.isBranchable() && !incomplete.contains(collection.collectionId())) {
        List<Cid> heads = commits.collectionHeads(collection);
        walk(collection).chain(heads);
        endUnit(new HistoryMark.Unit(collection.collectionId(), null, heads));
      }
    }
    write(new HistoryMark.End(units, car.blocks()));
  }

  private void write(HistoryMark mark) throws IOException {
    byte[] bytes = mark.encode();
    car.block(BlockCodec.cid(bytes), bytes);
  }

  private void endUnit(HistoryMark.Unit unit) throws IOException {
    write(unit);
    units++;
    lastKey = null;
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

  private void writeDocument(CollectionVersion collection, DocId docId, List<Cid> heads)
      throws IOException {
    omissions.noteHidden(collection, docId);
    if (!commits.isCut(docId)) {
      walk(collection).document(heads);
    } else if (!writeSummary(collection, docId)) {
      omissions.warnings().add(Kind.CUT, collection.name());
      return;
    }
    if (CarriedRights.areStored(transaction, collection)) {
      write(CarriedRights.read(transaction, principal, collection, docId, omissions.warnings()));
    }
    endUnit(new HistoryMark.Unit(collection.collectionId(), docId.text(), heads));
  }

  /** Writes the state of a document whose history is cut. Returns false if it has no summary. */
  private boolean writeSummary(CollectionVersion collection, DocId docId) throws IOException {
    LogEntry first = FirstCommit.entry(transaction, collection, docId).orElse(null);
    if (first == null
        || transaction.markers().of(collection.collectionId(), docId).eviction() != null
        || !transaction.merger().unappliedFields(collection, docId).isEmpty()) {
      return false;
    }
    var newest = new SummaryRequest(docId, true, Long.MAX_VALUE, List.of());
    DocumentSummary summary =
        new SummaryReader(transaction, collection, newest).read(List.of(first), Long.MAX_VALUE);
    HistoryWalk walk = walk(collection);
    for (Cid commit : summary.commits()) {
      for (DagLink link : walk.visit(commit).links()) {
        if (commits.raw(link.cid()) != null) { // a block that a cut commit shares can be gone
          walk.visit(link.cid());
        }
      }
    }
    for (CollectionField field : collection.fields()) {
      DocumentSummary.Field state = summary.fields().get(field.name());
      if (state != null && StoredFields.isFloatCounter(field)) {
        walk.chain(state.heads());
      }
    }
    write(new HistoryMark.Summary(docId.text(), summary));
    return true;
  }

  /** Returns a walk that writes each block, followed by its key and its signature. */
  private HistoryWalk walk(CollectionVersion collection) {
    return new HistoryWalk(
        commits,
        (cid, raw, block) -> {
          car.block(cid, raw.unsafeArray());
          Cid encryption = block.encryption();
          if (SealedBlocks.isSealed(block)) {
            writeFieldKey(collection, block);
          } else if (encryption != null && !encryption.equals(lastKey)) {
            writeKey(encryption);
          }
          Cid signature = block.signature();
          if (signature != null) {
            car.block(signature, HistoryWalk.raw(commits, signature).unsafeArray());
          }
        });
  }

  /** Omits a key that this node never received. */
  private void writeKey(Cid encryption) throws IOException {
    Bytes key = transaction.merger().key(encryption);
    if (key != null) {
      car.block(encryption, key.unsafeArray());
    }
    lastKey = encryption;
  }

  /** Writes the key of a secret value if the caller may read the field. */
  private void writeFieldKey(CollectionVersion collection, Block sealed) throws IOException {
    var delta = (Delta.Lww) sealed.delta();
    EncryptionBlock key = FieldKeys.of(transaction, collection).keyOf(sealed).orElse(null);
    if (key != null
        && transaction.fields(principal).mayRead(collection, delta.docId(), delta.fieldName())) {
      car.block(Objects.requireNonNull(sealed.encryption()), key.encode());
    }
  }
}
