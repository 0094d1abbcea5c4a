/**
 * The TLS 1.3 security protocol (libp2p TLS specification), based on the JDK's TLS engine. The
 * entry point is {@link io.defradb.libp2p.security.tls.TlsSecurity}.
 */
@NullMarked
package io.defradb.libp2p.security.tls;

import org.jspecify.annotations.NullMarked;
