/**
 * Checks a store: its files, blocks, documents and indexes. {@code Verifier} is the entry point.
 */
@NullMarked
package io.defradb.db.verify;

import org.jspecify.annotations.NullMarked;
