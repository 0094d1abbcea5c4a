/**
 * The storage format of the node's change log: one entry per applied commit, numbered without gaps,
 * and before and after images of the changed documents. See {@code docs/formats/log.md}. The
 * transaction that applies a commit writes its entry; {@code db.feed} reads it. This package must
 * not know who reads.
 */
@NullMarked
package io.defradb.db.log;

import org.jspecify.annotations.NullMarked;
