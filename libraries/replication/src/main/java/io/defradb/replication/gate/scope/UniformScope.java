package io.defradb.replication.gate.scope;

import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.multiformats.Cid;
import io.defradb.replication.Sharing;
import java.util.List;
import java.util.Map;

/** A scope that contains all documents or none. */
record UniformScope(boolean isShared) implements Scope {
  @Override
  public String filter() {
    return isShared ? Sharing.UNFILTERED : "";
  }

  @Override
  public Map<String, List<Value>> required() {
    return Map.of();
  }

  @Override
  public boolean isWhole() {
    return isShared;
  }

  @Override
  public boolean contains(DocId docId) {
    return isShared;
  }

  @Override
  public boolean containsVersion(DocId docId, Cid commit) {
    return isShared;
  }

  @Override
  public long lastSharedSeq(DocId docId) {
    return isShared ? Long.MAX_VALUE : 0;
  }

  @Override
  public boolean wasShared(DocId docId, long seq, long endSeq) {
    return isShared;
  }

  @Override
  public boolean wasNeverShared(DocId docId) {
    return !isShared;
  }

  @Override
  public List<Cid> sharedHeads(DocId docId, List<Cid> heads) {
    return isShared ? heads : List.of();
  }
}
