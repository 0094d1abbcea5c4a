package io.defradb.replication.restore;

import io.defradb.document.DocIds;
import io.defradb.ipld.CborReader;
import io.defradb.ipld.CborWriter;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.ArrayList;
import java.util.List;

/**
 * The commits that a node has received from one peer, in one part of its log. It is encoded as the
 * CBOR array {@code [position, more, [[collection ID, name, DocID, CID]*]]}.
 *
 * @param position the end of the part; only the node that has the log can interpret it
 * @param commits without those that are parents of others in the page
 */
record SentPage(Bytes position, boolean isMore, List<SentCommit> commits) {
  SentPage {
    commits = List.copyOf(commits);
  }

  Bytes encode() {
    var out =
        new CborWriter(256).arrayHeader(3).bytes(position).bool(isMore).arrayHeader(commits.size());
    for (SentCommit commit : commits) {
      out.arrayHeader(4)
          .text(commit.collectionId())
          .text(commit.collection())
          .text(commit.document())
          .bytes(commit.cid().toBytes());
    }
    return Bytes.wrap(out.toBytes());
  }

  /** Decodes a page. Throws INVALID_CBOR, INVALID_CID or INVALID_DOC_ID. */
  static SentPage decode(Bytes message) {
    var in = new CborReader(message.unsafeArray(), 0, message.length());
    in.arrayHeader();
    Bytes position = in.bytes();
    boolean isMore = in.bool();
    List<SentCommit> commits = new ArrayList<>();
    for (int i = in.arrayHeader(); i > 0; i--) {
      in.arrayHeader();
      String collectionId = in.text();
      String collection = in.text();
      String docId = in.text();
      commits.add(
          new SentCommit(
              collectionId,
              collection,
              docId.isEmpty() ? null : DocIds.parse(docId),
              Cid.fromBytes(in.bytes().toArray())));
    }
    return new SentPage(position, isMore, commits);
  }
}
