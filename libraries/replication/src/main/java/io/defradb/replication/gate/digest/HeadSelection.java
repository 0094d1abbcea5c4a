package io.defradb.replication.gate.digest;

import io.defradb.db.Slice;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Specifies which documents of a collection are hashed and listed when this node compares the
 * collection with a peer, according to that peer's permissions. It defines the content of a {@link
 * HeadSet}.
 *
 * @param viewer identifies everything on which {@code isVisible} depends, so that peers with equal
 *     permissions share the sums; empty = all documents are visible
 * @param isVisible whether the sums contain a document
 * @param isListed whether {@link HeadSet#list} may return it
 * @param slices contain all visible documents, which then are all stored; null = any document can
 *     be visible
 */
public record HeadSelection(
    CollectionVersion collection,
    String viewer,
    Predicate<DocId> isVisible,
    Predicate<DocId> isListed,
    @Nullable List<Slice> slices) {
  /** Creates a selection in which any document can be visible. */
  public HeadSelection(
      CollectionVersion collection,
      String viewer,
      Predicate<DocId> isVisible,
      Predicate<DocId> isListed) {
    this(collection, viewer, isVisible, isListed, null);
  }

  /** Selects all documents of a collection. */
  public static HeadSelection all(CollectionVersion collection) {
    return new HeadSelection(collection, "", _ -> true, _ -> true);
  }
}
