package io.defradb.db.retention.policy;

import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import java.util.List;

/**
 * The last evicted document that a keeper has confirmed without all other keepers. Keepers lose
 * their newest data, and pass data on in order. If this document outlasts the keeper's failure, the
 * earlier documents do too, which cannot be asked once their markers have expired.
 *
 * @param keeper its peer ID; empty for a state of {@link RetentionRecords#released}
 * @param seq the document's last log entry
 */
public record Witness(String keeper, DocId docId, List<Cid> heads, long seq) {
  static Witness read(ByteSource in) {
    return new Witness(in.text(), new DocId(in.text()), in.cids(), in.varint());
  }

  void write(ByteSink out) {
    out.text(keeper).text(docId.text()).cids(heads).varint(seq);
  }
}
