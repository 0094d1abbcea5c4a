package io.defradb.db.erasure;

import io.defradb.db.keys.DocumentKey;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.document.DocId;
import io.defradb.document.DocIds;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Sha256;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;

/**
 * An order to erase documents of one collection from all nodes. It contains no values.
 *
 * @param collection the collection's name on the node that has issued the order
 * @param docIds in canonical form, sorted and distinct
 */
public record ErasureOrder(
    String collectionId, String collection, Instant time, List<DocId> docIds) {
  /** The limit of documents in one order. */
  public static final int DOCUMENTS_MAX = 10_000;

  private static final int ID_BYTES = 16;
  private static final int NAME_MAX = 1_024;

  /** Validates and sorts the DocIDs. Throws errors of category INVALID. */
  public ErasureOrder {
    time = time.truncatedTo(ChronoUnit.MILLIS);
    docIds = docIds.stream().map(each -> DocIds.parse(each.text())).distinct().sorted().toList();
    if (docIds.isEmpty() || docIds.size() > DOCUMENTS_MAX) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "an order names between 1 and " + DOCUMENTS_MAX + " documents",
          "Documents",
          docIds.size());
    }
    if (!collectionId.matches("[a-z0-9]{1,128}(-[0-9]{1,5})?") || collection.length() > NAME_MAX) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, "the order's collection is invalid");
    }
  }

  /** Returns the ID by which all nodes know the order. */
  public String id() {
    return Bytes.wrap(Sha256.hash(encode().unsafeArray())).slice(0, ID_BYTES).toHex();
  }

  /** Returns the positions of all documents. */
  public BitSet all() {
    var all = new BitSet();
    all.set(0, docIds.size());
    return all;
  }

  /** Returns the documents at some positions. */
  List<DocId> select(BitSet positions) {
    return positions.stream().mapToObj(docIds::get).toList();
  }

  /** Returns the bytes that are signed. */
  public Bytes encode() {
    var out = new ByteSink().text(collectionId).text(collection).varint(time.toEpochMilli());
    out.varint(docIds.size());
    docIds.forEach(
        docId -> out.prefixed(Bytes.wrap(Objects.requireNonNull(DocumentKey.uuid(docId)))));
    return Bytes.wrap(out.toBytes());
  }

  /** Decodes an order. Throws CORRUPT, and errors of category INVALID. */
  public static ErasureOrder decode(Bytes bytes) {
    var in = new ByteSource(bytes.unsafeArray());
    var order =
        new ErasureOrder(
            in.text(), in.text(), Instant.ofEpochMilli(in.varint()), in.list(ErasureOrder::docId));
    if (!order.encode().equals(bytes)) { // positions of documents would be ambiguous
      throw ByteSource.corrupt(null);
    }
    return order;
  }

  private static DocId docId(ByteSource in) {
    Bytes uuid = in.prefixed();
    if (uuid.length() != DocumentKey.UUID_BYTES) {
      throw ByteSource.corrupt(null);
    }
    return DocumentKey.docId(uuid.unsafeArray(), 0);
  }
}
