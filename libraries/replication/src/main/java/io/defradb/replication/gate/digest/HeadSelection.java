package io.defradb.replication.gate.digest;

import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import java.util.function.Predicate;

/**
 * Specifies which documents of a collection are hashed and listed when this node compares the
 * collection with a peer, according to that peer's permissions. It defines the content of a {@link
 * HeadSet}.
 *
 * @param viewer identifies everything on which {@code isVisible} depends, so that peers with equal
 *     permissions share the sums; empty = all documents are visible
 * @param isVisible whether the sums contain a document
 * @param isListed whether {@link HeadSet#list} may return it
 */
public record HeadSelection(
    CollectionVersion collection,
    String viewer,
    Predicate<DocId> isVisible,
    Predicate<DocId> isListed) {

  /** Selects all documents of a collection. */
  public static HeadSelection all(CollectionVersion collection) {
    return new HeadSelection(collection, "", any -> true, any -> true);
  }
}
