package io.defradb.http.tls;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The paths of the two PEM files that hold the server's TLS certificate chain and private key, in
 * either order.
 *
 * @param clientAuthorities a PEM file with the issuers of client certificates; {@code null} = none
 *     are requested
 */
public record TlsSettings(Path first, Path second, @Nullable Path clientAuthorities) {
  /** Creates settings without client certificates. */
  public TlsSettings(Path first, Path second) {
    this(first, second, null);
  }
}
