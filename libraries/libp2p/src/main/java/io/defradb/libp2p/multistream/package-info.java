/**
 * Implements multistream-select 1.0.0, by which two libp2p peers agree on the protocol of a
 * connection or stream. {@link io.defradb.libp2p.multistream.Negotiation} works on bytes alone,
 * independent of connections and streams.
 */
@NullMarked
package io.defradb.libp2p.multistream;

import org.jspecify.annotations.NullMarked;
