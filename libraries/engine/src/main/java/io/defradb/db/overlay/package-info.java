/**
 * One transaction's view of the key-value store: a snapshot, its uncommitted writes, and the keys
 * that it has read. This package must not know the meaning of keys.
 */
@NullMarked
package io.defradb.db.overlay;

import org.jspecify.annotations.NullMarked;
