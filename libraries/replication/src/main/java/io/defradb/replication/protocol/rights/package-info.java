/**
 * Replicates the owners and relationships of protected documents; see {@code
 * docs/formats/rights.md}. The entry point is {@link RightsExchange}.
 */
@NullMarked
package io.defradb.replication.protocol.rights;

import org.jspecify.annotations.NullMarked;
