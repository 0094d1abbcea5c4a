/**
 * Gives a node's types to peers that request them, with their version history. {@link
 * io.defradb.replication.protocol.schema.SchemaPuller} is the entry point.
 */
@NullMarked
package io.defradb.replication.protocol.schema;

import org.jspecify.annotations.NullMarked;
