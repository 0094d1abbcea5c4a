/**
 * The client of a SourceHub chain, which knows no documents. {@link
 * io.defradb.sourcehub.chain.AcpQueries} reads, and {@link io.defradb.sourcehub.chain.AcpCommands}
 * writes.
 */
@NullMarked
package io.defradb.sourcehub.chain;

import org.jspecify.annotations.NullMarked;
