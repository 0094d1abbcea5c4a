/**
 * Identifies documents by business keys, which a type declares or an ingested record brings. {@link
 * io.defradb.db.identity.KeyFinder} is the entry point.
 */
@NullMarked
package io.defradb.db.identity;

import org.jspecify.annotations.NullMarked;
