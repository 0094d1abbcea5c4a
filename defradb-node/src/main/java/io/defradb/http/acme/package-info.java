/**
 * Obtains and renews the node's TLS certificate by ACME (RFC 8555), and stores it in the file that
 * the servers read. The entry point is {@link io.defradb.http.acme.CertificateRenewal}.
 */
@NullMarked
package io.defradb.http.acme;

import org.jspecify.annotations.NullMarked;
