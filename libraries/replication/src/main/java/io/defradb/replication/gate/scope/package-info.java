/**
 * Determines the documents and commits that a filter gives to a peer. The entry point is {@link
 * Scopes}.
 */
@NullMarked
package io.defradb.replication.gate.scope;

import org.jspecify.annotations.NullMarked;
