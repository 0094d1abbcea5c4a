package io.defradb.http.dispatch;

import java.net.InetAddress;
import java.security.cert.X509Certificate;
import org.jspecify.annotations.Nullable;

/**
 * The other end of an HTTP connection, or the client for which a proxy there forwards a request.
 *
 * @param isLocal whether it is on the node's machine
 * @param isConfidential whether a response reaches it without crossing a network unencrypted
 * @param certificate what the other end has proved in the TLS handshake; {@code null} = nothing
 */
public record Client(
    InetAddress address,
    boolean isLocal,
    boolean isConfidential,
    @Nullable X509Certificate certificate) {}
