/**
 * Transfers the keys of secret fields to the peers that may read them. The entry point is {@link
 * io.defradb.replication.protocol.fieldkey.FieldKeyExchange}.
 */
@NullMarked
package io.defradb.replication.protocol.fieldkey;

import org.jspecify.annotations.NullMarked;
