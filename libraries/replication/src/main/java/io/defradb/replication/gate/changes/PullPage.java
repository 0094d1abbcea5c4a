package io.defradb.replication.gate.changes;

import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.gate.digest.ChainCodec;
import io.defradb.replication.gate.digest.ChainHeads;
import java.util.ArrayList;
import java.util.List;

/**
 * The response to a request for changes: the current heads of some documents.
 *
 * @param position continues after this page; only the server can interpret it
 * @param isMore whether the server has documents or log entries left to examine
 * @param parts a part for each selection of the request, in its order
 */
public record PullPage(Start start, Bytes position, boolean isMore, List<Part> parts) {
  /** Where a page begins. The ordinals are sent. */
  public enum Start {
    /** The page continues at the requested position. */
    RESUMED,
    /** The page begins a list of all documents, because filters, types or the identity are new. */
    NEW_SELECTION,
    /** The page begins a list of all documents, because the server was restored or emptied. */
    NEW_LOG
  }

  /**
   * The documents of one collection.
   *
   * @param isAccepted whether the server applies pushed commits of the collection
   * @param isListed whether the server has the collection and lists its documents
   * @param error why the filter cannot be used; empty = it can
   * @param others documents that do not match, but may have matched before. The client fetches
   *     those that it has
   */
  public record Part(
      boolean isAccepted,
      boolean isListed,
      String error,
      List<ChainHeads> matching,
      List<ChainHeads> others) {
    /** Returns whether the part names no document. */
    public boolean isEmpty() {
      return matching.isEmpty() && others.isEmpty();
    }
  }

  /** Returns whether the page contains nothing but a later position. */
  public boolean isIdle() {
    return start == Start.RESUMED && !isMore && parts.stream().allMatch(Part::isEmpty);
  }

  Bytes encode() {
    var out = new ByteSink().octet(start.ordinal()).prefixed(position).bool(isMore);
    for (Part part : parts) {
      out.bool(part.isAccepted).bool(part.isListed).text(part.error);
      ChainCodec.write(out, part.matching);
      ChainCodec.write(out, part.others);
    }
    return Bytes.wrap(out.toBytes());
  }

  public static PullPage read(ByteSource in, int selections) {
    Start start = in.oneOf(Start.values());
    Bytes position = in.prefixed();
    boolean isMore = in.octet() == 1;
    List<Part> parts = new ArrayList<>();
    while (parts.size() < selections) {
      parts.add(
          new Part(
              in.octet() == 1,
              in.octet() == 1,
              in.text(),
              ChainCodec.chains(in),
              ChainCodec.chains(in)));
    }
    return new PullPage(start, position, isMore, parts);
  }
}
