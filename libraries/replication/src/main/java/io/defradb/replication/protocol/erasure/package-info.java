/** Serves the journals of erasure orders and receipts. The entry point is {@link ErasureServer}. */
@NullMarked
package io.defradb.replication.protocol.erasure;

import org.jspecify.annotations.NullMarked;
