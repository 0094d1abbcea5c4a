package io.defradb.replication.gate.scope;

import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.multiformats.Cid;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** A scope of single documents, each with its whole history. */
public record ListedScope(Predicate<DocId> isListed) implements Scope {
  /** Returns an empty string, because no filter selects these documents. */
  @Override
  public String filter() {
    return "";
  }

  @Override
  public Map<String, List<Value>> required() {
    return Map.of();
  }

  @Override
  public boolean isWhole() {
    return false;
  }

  @Override
  public boolean contains(DocId docId) {
    return isListed.test(docId);
  }

  @Override
  public boolean containsVersion(DocId docId, Cid commit) {
    return contains(docId);
  }

  @Override
  public long lastSharedSeq(DocId docId) {
    return contains(docId) ? Long.MAX_VALUE : 0;
  }

  @Override
  public boolean wasShared(DocId docId, long seq, long endSeq) {
    return contains(docId);
  }

  @Override
  public boolean wasNeverShared(DocId docId) {
    return !contains(docId);
  }

  @Override
  public List<Cid> sharedHeads(DocId docId, List<Cid> heads) {
    return contains(docId) ? heads : List.of();
  }
}
