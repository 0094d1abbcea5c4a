/**
 * Merges commits of other nodes into the local documents: parents first, each block once, one merge
 * at a time per document. Commits that cannot be applied yet are stored with a note of what is
 * missing. This package must not know how blocks arrive. The entry points are {@link
 * io.defradb.db.merge.MergeQueue} for peers, and {@link io.defradb.db.merge.StoreMerger} within a
 * transaction.
 */
@NullMarked
package io.defradb.db.merge;

import org.jspecify.annotations.NullMarked;
