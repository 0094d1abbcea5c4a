/**
 * Migrates documents when they are read: lenses (WASM transforms) convert those written with
 * another schema version of the collection. The stored documents do not change.
 */
@NullMarked
package io.defradb.db.migrate;

import org.jspecify.annotations.NullMarked;
