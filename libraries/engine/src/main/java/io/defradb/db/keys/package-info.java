/**
 * Defines the binary layout of the keys and records of documents, blocks and the schema catalog in
 * the key-value store. Their Javadoc shows the layout, see also {@code docs/formats/keys.md}. This
 * package must not know transactions.
 */
@NullMarked
package io.defradb.db.keys;

import org.jspecify.annotations.NullMarked;
