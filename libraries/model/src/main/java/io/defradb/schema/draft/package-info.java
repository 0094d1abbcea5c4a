/**
 * Turns type definitions, as users write them, into new document collections. {@link
 * io.defradb.schema.draft.NewCollections} completes, hashes and validates them. This package does
 * not depend on SDL and does no I/O.
 */
@NullMarked
package io.defradb.schema.draft;

import org.jspecify.annotations.NullMarked;
