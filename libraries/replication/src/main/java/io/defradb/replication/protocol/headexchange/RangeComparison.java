package io.defradb.replication.protocol.headexchange;

import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.replication.gate.digest.DocIdRange;
import io.defradb.replication.gate.digest.HeadSet;
import io.defradb.replication.gate.digest.HeadSum;
import io.defradb.replication.protocol.headexchange.CompareResponse.RangeResult;
import io.defradb.replication.protocol.headexchange.ExchangeRequest.RangeFingerprint;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The initiating side of range-based set reconciliation, which finds the documents whose heads
 * (newest commits) differ from those of a peer. It sends fingerprints of ranges; the peer divides
 * the differing ones until they are small enough to be listed. A state machine without input and
 * output. For one thread at a time.
 *
 * <p>Both sides may change meanwhile. Then a difference can be missed or reported although it no
 * longer exists; the next comparison finds what is left.
 */
public final class RangeComparison {
  /** Maximum number of ranges in a request. */
  static final int RANGES_MAX = 64;

  /** Maximum number of this node's chains that are compared with one listed range at a time. */
  private static final int OWN_MAX = 256;

  /**
   * Maximum number of ranges that wait. An honest peer needs at most {@link #RANGES_MAX} times
   * {@link RangeResponder#PARTS_MAX} for each level, and a billion documents have seven levels.
   */
  private static final int WAITING_MAX = 65_536;

  private final DocumentSubset selection;
  private final boolean isOwnReported;

  /** The ranges to compare, the next one last. */
  private final Deque<DocIdRange> waiting = new ArrayDeque<>();

  /**
   * Creates a comparison of two collections.
   *
   * @param selection the documents to compare
   * @param isOwnReported whether documents are reported that only this node has. Without them,
   *     {@link HeadDifference#here} is always empty, and documents can be reported that are equal
   */
  RangeComparison(DocumentSubset selection, boolean isOwnReported) {
    this.selection = selection;
    this.isOwnReported = isOwnReported;
    if (selection.isIn(DocIdRange.ALL)) {
      waiting.add(DocIdRange.ALL);
    }
  }

  boolean isDone() {
    return waiting.isEmpty();
  }

  /**
   * Returns the next ranges to send to the peer, at least one until the comparison is done, and at
   * most {@code max}.
   */
  List<RangeFingerprint> next(HeadSet own, int max) {
    List<RangeFingerprint> next = new ArrayList<>();
    while (next.size() < max && !waiting.isEmpty()) {
      List<DocIdRange> parts = selection.narrow(waiting.removeLast());
      int used = Math.min(parts.size(), max - next.size());
      parts.subList(0, used).forEach(part -> next.add(RangeFingerprint.of(part, own)));
      parts.subList(used, parts.size()).forEach(waiting::addLast);
    }
    return next;
  }

  /**
   * Processes the peer's response to the ranges returned last, and returns the differences found.
   * Throws PEER_FAULT if the response is not a possible one.
   */
  List<HeadDifference> accept(
      List<RangeFingerprint> requested, List<RangeResult> results, HeadSet own) {
    if (results.isEmpty() || results.size() > requested.size()) {
      throw fault("wrong number of ranges");
    }
    List<HeadDifference> differences = new ArrayList<>();
    for (int i = requested.size() - 1; i >= 0; i--) {
      DocIdRange range = requested.get(i).range();
      if (i >= results.size()) {
        waiting.addLast(range);
      } else if (results.get(i) instanceof RangeResult.Listed listed) {
        differences.addAll(compare(range, listed, own));
      } else if (results.get(i) instanceof RangeResult.Split split) {
        divide(range, split.parts(), own, differences);
      }
    }
    if (waiting.size() > WAITING_MAX) {
      throw fault("too many ranges differ");
    }
    return differences;
  }

  private void divide(
      DocIdRange range,
      List<RangeResult.Part> parts,
      HeadSet own,
      List<HeadDifference> differences) {
    List<DocIdRange> ranges = range.divide(parts.stream().map(RangeResult.Part::from).toList());
    if (ranges.size() < 2 || !ranges.get(0).from().equals(range.from())) {
      throw fault("wrong parts of a range");
    }
    for (int i = ranges.size() - 1; i >= 0; i--) {
      DocIdRange part = ranges.get(i);
      if (part.isEmpty() || !range.contains(part.from())) {
        throw fault("wrong parts of a range");
      }
      if (!selection.isIn(part)) {
        continue;
      }
      HeadSum sum = own.sum(part);
      if (!differs(sum, parts.get(i))) {
        continue;
      }
      if (selection == DocumentSubset.NAMED && sum.chains() <= RangeResponder.LISTED_MAX) {
        own.list(part, Integer.MAX_VALUE)
            .forEach(it -> differences.add(new HeadDifference(it.docId(), it.heads(), List.of())));
      } else {
        waiting.addLast(part);
      }
    }
  }

  private boolean differs(HeadSum own, RangeResult.Part theirs) {
    return (selection != DocumentSubset.OWN || own.chains() > 0)
        && !own.fingerprint().equals(theirs.fingerprint());
  }

  private List<HeadDifference> compare(DocIdRange range, RangeResult.Listed listed, HeadSet own) {
    Map<DocId, List<Cid>> theirs = new TreeMap<>();
    for (ChainHeads chain : listed.chains()) {
      if (!range.contains(chain.docId())) {
        throw fault("a document outside of its range");
      }
      if (selection.contains(chain.docId())) {
        theirs.put(chain.docId(), chain.heads());
      }
    }
    List<HeadDifference> differences = new ArrayList<>();
    if (isOwnReported) {
      Set<Bytes> hidden = Set.copyOf(listed.hidden());
      for (ChainHeads chain : ownChains(range, theirs, own)) {
        List<Cid> there = theirs.remove(chain.docId());
        if (!chain.heads().equals(there)
            && !(there == null && hidden.contains(HeadSum.of(chain).fingerprint()))) {
          differences.add(
              new HeadDifference(chain.docId(), chain.heads(), there == null ? List.of() : there));
        }
      }
    }
    theirs.forEach((docId, heads) -> differences.add(new HeadDifference(docId, List.of(), heads)));
    return differences;
  }

  /**
   * Returns this node's chains in a range. If there are many, returns the first ones, and removes
   * the rest of the range from {@code theirs}, because it will be compared later.
   */
  private List<ChainHeads> ownChains(DocIdRange range, Map<DocId, List<Cid>> theirs, HeadSet own) {
    List<ChainHeads> ours = own.list(range, OWN_MAX + 1);
    if (ours.size() > OWN_MAX) {
      DocId rest = ours.remove(OWN_MAX).docId();
      theirs.keySet().removeIf(docId -> docId.compareTo(rest) >= 0);
      waiting.addLast(new DocIdRange(rest, range.to()));
    }
    return ours;
  }

  private static DefraException fault(String text) {
    return new DefraException(ErrorCode.PEER_FAULT, text);
  }

  /**
   * A document whose heads (newest commits) differ between this node and a peer, with the head CIDs
   * of both sides.
   *
   * @param docId see {@link ChainHeads#docId()}
   * @param here heads on this node; empty if it lacks the document
   * @param there heads on the peer; empty if it lacks the document
   */
  public record HeadDifference(DocId docId, List<Cid> here, List<Cid> there) {
    public HeadDifference {
      here = List.copyOf(here);
      there = List.copyOf(there);
    }
  }
}
