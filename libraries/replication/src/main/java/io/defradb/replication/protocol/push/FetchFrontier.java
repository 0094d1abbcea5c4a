package io.defradb.replication.protocol.push;

import io.defradb.db.keys.Head;
import io.defradb.multiformats.Cid;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The blocks at which a fetch continues: missing ones, and stored ones whose links are not examined
 * yet. Its size does not depend on the length of the history, because the store knows the blocks
 * that were fetched long ago. Thread-safe.
 */
final class FetchFrontier {
  /** The way in which a block was reached. */
  enum Kind {
    /** The parent of a commit in the chain of the received commit. */
    ANCESTOR,
    /** The parent of any other block. An ancestor usually links to it, too. */
    OTHER_PARENT,
    /** A signature, a field's block, or the document's commit below a collection's commit. */
    PART
  }

  record Link(Cid cid, Kind kind) {}

  private final IntSupplier cidsMax;
  private final Set<Cid> ancestors = new LinkedHashSet<>();
  private final Set<Cid> otherParents = new LinkedHashSet<>();
  private final Set<Cid> parts = new LinkedHashSet<>();
  private final Set<Cid> requested = new HashSet<>();
  private final Set<Cid> recent = new LinkedHashSet<>();

  /** The highest block is examined first, so that each is examined once, after all its children. */
  private final TreeMap<Head, List<Link>> stored =
      new TreeMap<>(Comparator.comparingLong(Head::height).thenComparing(Head::cid));

  FetchFrontier(IntSupplier cidsMax) {
    this.cidsMax = cidsMax;
  }

  /** Notes a link, and returns false if its block is missing, requested or recently examined. */
  synchronized boolean isNew(Link link) {
    Cid cid = link.cid;
    if (link.kind != Kind.OTHER_PARENT && otherParents.remove(cid)) {
      addMissing(link);
    }
    boolean isNew =
        !ancestors.contains(cid)
            && !otherParents.contains(cid)
            && !parts.contains(cid)
            && !requested.contains(cid)
            && recent.add(cid);
    while (recent.size() > cidsMax.getAsInt()) {
      removeFirst(recent);
    }
    return isNew;
  }

  synchronized void addMissing(Link link) {
    Set<Cid> missing =
        switch (link.kind) {
          case ANCESTOR -> ancestors;
          case OTHER_PARENT -> otherParents;
          case PART -> parts;
        };
    missing.add(link.cid);
  }

  /** Removes a block that has arrived with a sub-DAG, and returns whether it was missing. */
  synchronized boolean removeMissing(Cid cid) {
    return parts.remove(cid) || ancestors.remove(cid) || otherParents.remove(cid);
  }

  /** Returns the first missing blocks, beginning with the ancestors. */
  synchronized List<Cid> missing(int max) {
    return Stream.of(ancestors, otherParents, parts).flatMap(Set::stream).limit(max).toList();
  }

  synchronized boolean lacksParents() {
    return !ancestors.isEmpty() || !otherParents.isEmpty();
  }

  synchronized boolean lacksParts() {
    return !parts.isEmpty();
  }

  /** Returns whether the missing parts must be fetched before further ones are found. */
  synchronized boolean hasManyParts() {
    return parts.size() >= cidsMax.getAsInt();
  }

  synchronized boolean hasManyParents() {
    return otherParents.size() + stored.size() >= cidsMax.getAsInt();
  }

  /** Marks a missing block as requested. Parts come first, because they add few further blocks. */
  synchronized Cid request() {
    Cid cid = removeFirst(parts.isEmpty() ? ancestors.isEmpty() ? otherParents : ancestors : parts);
    requested.add(cid);
    return cid;
  }

  /** Ends a request. A discarded block is missing again. */
  synchronized void endRequest(Cid cid, boolean isDiscarded) {
    if (requested.remove(cid) && isDiscarded) {
      parts.add(cid);
    }
  }

  synchronized int countRequested() {
    return requested.size();
  }

  synchronized void addStored(Head block, List<Link> links) {
    stored.put(block, links);
  }

  synchronized boolean hasStored() {
    return !stored.isEmpty();
  }

  /** Removes the highest stored block, and returns its links; {@code null} if there is none. */
  synchronized @Nullable List<Link> takeStored() {
    Map.Entry<Head, List<Link>> highest = stored.pollLastEntry();
    return highest == null ? null : highest.getValue();
  }

  private static Cid removeFirst(Set<Cid> cids) {
    Iterator<Cid> all = cids.iterator();
    Cid first = all.next();
    all.remove();
    return first;
  }
}
