/**
 * Determines the documents and commits that a peer may obtain while {@link
 * io.defradb.replication.Sharing} is enforced. The entry point is {@link
 * io.defradb.replication.scope.Scopes}.
 */
@NullMarked
package io.defradb.replication.scope;

import org.jspecify.annotations.NullMarked;
