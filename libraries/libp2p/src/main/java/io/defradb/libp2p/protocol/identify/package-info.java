/**
 * The identify and identify/push protocols: peers report their key, addresses and protocols after
 * connecting and on changes (libp2p identify specification). The entry point is {@link
 * io.defradb.libp2p.protocol.identify.Identify}.
 */
@NullMarked
package io.defradb.libp2p.protocol.identify;

import org.jspecify.annotations.NullMarked;
