package io.defradb.http.tls;

import java.nio.file.Path;

/**
 * The paths of the two PEM files that hold the server's TLS certificate chain and private key, in
 * either order.
 */
public record TlsSettings(Path first, Path second) {}
