package io.defradb.http.login;

import com.fasterxml.jackson.databind.JsonNode;
import com.nimbusds.jose.util.DefaultResourceRetriever;
import com.nimbusds.jose.util.Resource;
import com.nimbusds.jose.util.ResourceRetriever;
import io.defradb.client.SecureUrls;
import io.defradb.client.TrustedCertificates;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.json.JsonTrees;
import io.defradb.logging.Loggers;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.slf4j.Logger;

/**
 * Downloads the signing keys of an OpenID provider. It reads the discovery document each time, so
 * the node starts without the provider and follows a change of the keys' address.
 */
final class OidcKeyRetriever implements ResourceRetriever {
  private static final Logger LOG = Loggers.get("http");
  private static final int TIMEOUT_MILLIS = 5_000;
  private static final int BYTES_MAX = 512 * 1024;

  private final String issuer;
  private final ResourceRetriever http;
  private volatile boolean isFailing;

  /** Throws INVALID_CONFIG if the trusted certificates cannot be read. */
  OidcKeyRetriever(OidcSettings settings) {
    this.issuer = settings.issuer();
    Path trusted = settings.trusted();
    try {
      this.http =
          new DefaultResourceRetriever(
              TIMEOUT_MILLIS,
              TIMEOUT_MILLIS,
              BYTES_MAX,
              true,
              trusted == null ? null : TrustedCertificates.read(trusted).getSocketFactory());
    } catch (IllegalArgumentException unusable) {
      throw new DefraException(
          ErrorCode.INVALID_CONFIG, "cannot use oidc-ca-file: " + unusable.getMessage());
    }
  }

  URL discoveryUrl() {
    try {
      return URI.create(issuer.replaceFirst("/$", "") + "/.well-known/openid-configuration")
          .toURL();
    } catch (IOException invalid) {
      throw new DefraException(ErrorCode.INVALID_CONFIG, "oidc-issuer is not a URL", invalid);
    }
  }

  /** Returns whether the last download has failed. */
  boolean isFailing() {
    return isFailing;
  }

  @Override
  public Resource retrieveResource(URL discovery) throws IOException {
    try {
      JsonNode provider =
          JsonTrees.parse(
              http.retrieveResource(discovery).getContent().getBytes(StandardCharsets.UTF_8));
      if (!provider.path("issuer").asText().equals(issuer)) {
        throw new IOException(
            "the provider names another issuer: " + provider.path("issuer").asText());
      }
      String keys = provider.path("jwks_uri").asText();
      if (!SecureUrls.isSecure(keys)) {
        throw new IOException("jwks_uri is not an https URL: " + keys);
      }
      Resource downloaded = http.retrieveResource(URI.create(keys).toURL());
      isFailing = false;
      return downloaded;
    } catch (IOException failure) {
      isFailing = true;
      LOG.atWarn()
          .addKeyValue("Issuer", issuer)
          .addKeyValue("Error", failure.toString())
          .log("Fetching the keys of the OpenID provider failed");
      throw failure;
    }
  }
}
