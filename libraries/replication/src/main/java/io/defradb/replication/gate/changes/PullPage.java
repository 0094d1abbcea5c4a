package io.defradb.replication.gate.changes;

import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.gate.digest.ChainCodec;
import io.defradb.replication.gate.digest.ChainHeads;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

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
   * @param since the commit at which a new list begins, because the client has no {@link Room} for
   *     older documents; {@code null} = none are left out
   */
  public record Part(
      boolean isAccepted,
      boolean isListed,
      String error,
      List<ChainHeads> matching,
      List<ChainHeads> others,
      @Nullable Cid since) {
    /** Creates a part of a list that leaves nothing out. */
    public Part(
        boolean isAccepted,
        boolean isListed,
        String error,
        List<ChainHeads> matching,
        List<ChainHeads> others) {
      this(isAccepted, isListed, error, matching, others, null);
    }

    Part withSince(@Nullable Cid first) {
      return new Part(isAccepted, isListed, error, matching, others, first);
    }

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
    if (parts.stream().anyMatch(part -> part.since != null)) {
      parts.forEach(part -> out.cids(part.since == null ? List.of() : List.of(part.since)));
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
    if (!in.isAtEnd()) {
      parts.replaceAll(part -> part.withSince(in.cids().stream().findFirst().orElse(null)));
    }
    return new PullPage(start, position, isMore, parts);
  }
}
