/**
 * Transfers the keys of secret fields to the peers that may read them. The entry point is {@link
 * io.defradb.replication.fieldkey.FieldKeyExchange}.
 */
@NullMarked
package io.defradb.replication.fieldkey;

import org.jspecify.annotations.NullMarked;
