package io.defradb.query.plan;

import io.defradb.schema.CollectionVersion;
import io.defradb.schema.IndexDescription;
import org.jspecify.annotations.Nullable;

/**
 * Describes for the query planner how to join from a document to its related documents: the target
 * collection, the foreign key and its index. It covers one direction of a relation.
 *
 * @param name field name of the relation on the source side
 * @param target collection of the related documents
 * @param isPrimary true if the source document stores the key, false if the related ones do
 * @param isMany whether several documents can be related
 * @param keyIndex position of the key among the fields of the side that stores it
 * @param keyIndexDescription an index of the target that starts with the key and has one entry per
 *     document; always null if primary
 * @param isEmbedded whether the source is a view, whose rows contain the related rows without a key
 */
public record Relation(
    String name,
    CollectionVersion target,
    boolean isPrimary,
    boolean isMany,
    int keyIndex,
    @Nullable IndexDescription keyIndexDescription,
    boolean isEmbedded) {
  /** Returns this relation for a caller that does not need its list in the order of the index. */
  public Relation inAnyOrder() {
    return new Relation(name, target, isPrimary, isMany, keyIndex, null, isEmbedded);
  }
}
