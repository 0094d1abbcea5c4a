package io.defradb.replication.gate.digest;

import io.defradb.db.keys.DocumentKey;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;

/** Heads of a collection in memory, with the index that nodes use. */
public final class MemoryHeads {
  private final NavigableMap<DocId, ChainHeads> chains = new TreeMap<>();
  private final SumIndex index = new SumIndex();

  /** Returns any DocID. Its first bits are those of {@code prefix}, the other ones are random. */
  public static DocId docId(Random random, long prefix, int prefixBits) {
    long high = random.nextLong();
    return DocumentKey.docId(
        new UUID(
            prefixBits == 0 ? high : high >>> prefixBits | prefix << (64 - prefixBits),
            random.nextLong() | 1));
  }

  public static Cid cid(Random random) {
    byte[] digest = new byte[Cid.DIGEST_BYTES];
    random.nextBytes(digest);
    return new Cid(Cid.DAG_CBOR, Bytes.wrap(digest));
  }

  public void put(DocId docId, List<Cid> heads) {
    chains.put(docId, new ChainHeads(docId, heads));
    index.markChanged(docId);
  }

  public void putAll(MemoryHeads other) {
    other.chains.forEach((docId, chain) -> put(docId, chain.heads()));
  }

  public void remove(DocId docId) {
    chains.remove(docId);
    index.markChanged(docId);
  }

  /** Removes a document without informing the index, as when a peer loses its permission. */
  public void revoke(DocId docId) {
    chains.remove(docId);
  }

  /** Reads a part of the changed documents, like a node with other tasks. */
  void readSome(int chainsMax) {
    index.refresh(this::scan, chainsMax);
  }

  public int size() {
    return chains.size();
  }

  public List<DocId> docIds() {
    return List.copyOf(chains.keySet());
  }

  /** Returns the documents that differ from another collection's, with the heads on both sides. */
  public Map<DocId, List<List<Cid>>> differences(MemoryHeads other) {
    Map<DocId, List<List<Cid>>> differences = new HashMap<>();
    var all = new ArrayList<>(docIds());
    all.addAll(other.docIds());
    for (DocId docId : all) {
      List<Cid> here = heads(docId);
      List<Cid> there = other.heads(docId);
      if (!here.equals(there)) {
        differences.put(docId, List.of(here, there));
      }
    }
    return differences;
  }

  public List<Cid> heads(DocId docId) {
    ChainHeads chain = chains.get(docId);
    return chain == null ? List.of() : chain.heads();
  }

  HeadSum sumOneByOne(DocIdRange range) {
    HeadSum sum = HeadSum.EMPTY;
    for (ChainHeads chain : chains.values()) {
      sum = range.contains(chain.docId()) ? sum.plus(HeadSum.of(chain)) : sum;
    }
    return sum;
  }

  public HeadSet set() {
    return new HeadSet(index, this::scan, any -> true);
  }

  private void scan(DocIdRange range, Predicate<ChainHeads> visitor) {
    var from = chains.tailMap(range.from(), true);
    for (ChainHeads chain :
        range.to() == null ? from.values() : from.headMap(range.to()).values()) {
      if (!visitor.test(chain)) {
        return;
      }
    }
  }
}
