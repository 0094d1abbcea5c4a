package io.defradb.request;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A parsed GraphQL query for the documents of a collection, with its filter, order, grouping,
 * pagination and selected fields. It selects at the top level, through a relation, or the members
 * of a group.
 *
 * @param name the collection for a top-level selection, otherwise the relation field or {@code
 *     _group}
 * @param collection name of the collection whose documents are selected
 * @param docIds the selected DocIDs; null for all, empty for none
 * @param cid text of the commit to read at, not yet parsed
 * @param writtenOrder the order; null if not given. An empty order sorts nothing, but explanations
 *     show it
 * @param bucket the periods by which the times in {@code groupBy} are grouped; null for exact times
 */
public record Select(
    String responseName,
    String name,
    String collection,
    @Nullable List<String> docIds,
    @Nullable String cid,
    @Nullable Filter filter,
    @Nullable List<Order> writtenOrder,
    @Nullable List<String> groupBy,
    Page page,
    boolean isDeletedShown,
    List<Selection> selections,
    @Nullable TimeBucket bucket)
    implements RootField, Selection {

  public static final String GROUP = "_group";

  public Select {
    docIds = docIds == null ? null : List.copyOf(docIds);
    writtenOrder = writtenOrder == null ? null : List.copyOf(writtenOrder);
    groupBy = groupBy == null ? null : List.copyOf(groupBy);
    selections = List.copyOf(selections);
  }

  /** Creates a selection without a bucket. */
  public Select(
      String responseName,
      String name,
      String collection,
      @Nullable List<String> docIds,
      @Nullable String cid,
      @Nullable Filter filter,
      @Nullable List<Order> writtenOrder,
      @Nullable List<String> groupBy,
      Page page,
      boolean isDeletedShown,
      List<Selection> selections) {
    this(
        responseName,
        name,
        collection,
        docIds,
        cid,
        filter,
        writtenOrder,
        groupBy,
        page,
        isDeletedShown,
        selections,
        null);
  }

  /** Returns the sort order; empty if none is given. */
  public List<Order> order() {
    return writtenOrder == null ? List.of() : writtenOrder;
  }

  /** Returns a copy with another filter. */
  public Select withFilter(@Nullable Filter changed) {
    return new Select(
        responseName,
        name,
        collection,
        docIds,
        cid,
        changed,
        writtenOrder,
        groupBy,
        page,
        isDeletedShown,
        selections,
        bucket);
  }

  /** Returns a copy that selects all documents: without DocIDs, filter, order and limit. */
  public Select whole() {
    return new Select(
        responseName,
        name,
        collection,
        null,
        cid,
        null,
        null,
        groupBy,
        Page.WHOLE,
        isDeletedShown,
        selections,
        bucket);
  }

  /** Returns a copy that includes or excludes deleted documents. */
  public Select showingDeleted(boolean isShown) {
    return new Select(
        responseName,
        name,
        collection,
        docIds,
        cid,
        filter,
        writtenOrder,
        groupBy,
        page,
        isShown,
        selections,
        bucket);
  }
}
