/**
 * The interfaces of libp2p transports, which dial and accept raw connections between hosts. They
 * are the ordered {@link io.defradb.libp2p.transport.Pipe}, its {@link
 * io.defradb.libp2p.transport.EventLoop}, and the {@link io.defradb.libp2p.transport.Transport}
 * that dials and listens. Each transport has its own subpackage.
 */
@NullMarked
package io.defradb.libp2p.transport;

import org.jspecify.annotations.NullMarked;
