/**
 * Encodes blocks for Java nodes without what the receiver can recompute, and compresses them. The
 * entry points are {@link BlockPacker} and {@link BlockUnpacker}.
 */
@NullMarked
package io.defradb.replication.protocol.compact;

import org.jspecify.annotations.NullMarked;
