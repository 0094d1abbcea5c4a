package io.defradb.http.dispatch;

import java.net.InetAddress;
import java.security.cert.X509Certificate;
import org.jspecify.annotations.Nullable;

/**
 * The other end of an HTTP connection.
 *
 * @param isLocal whether it is on the node's machine
 * @param certificate what it has proved in the TLS handshake; {@code null} = nothing
 */
public record Client(InetAddress address, boolean isLocal, @Nullable X509Certificate certificate) {}
