/**
 * Exchange of encryption keys: requests missing keys from peers, and sends keys to those who may
 * read the documents. The entry point is {@link
 * io.defradb.replication.protocol.keyexchange.KeyExchange}. Must not depend on how commits are
 * transferred.
 */
@NullMarked
package io.defradb.replication.protocol.keyexchange;

import org.jspecify.annotations.NullMarked;
