/**
 * The security protocols that authenticate peers and encrypt libp2p connections. Hosts use the
 * interface {@link io.defradb.libp2p.security.Security}; each protocol has its own subpackage.
 */
@NullMarked
package io.defradb.libp2p.security;

import org.jspecify.annotations.NullMarked;
