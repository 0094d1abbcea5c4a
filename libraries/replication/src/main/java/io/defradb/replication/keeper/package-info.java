/**
 * Connects retention to other nodes: confirmations by keepers, late commits of cut documents, and
 * the return of evicted documents. The entry point is {@link
 * io.defradb.replication.keeper.NetworkRetention}.
 */
@NullMarked
package io.defradb.replication.keeper;

import org.jspecify.annotations.NullMarked;
