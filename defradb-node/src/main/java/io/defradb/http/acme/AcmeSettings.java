package io.defradb.http.acme;

import io.defradb.api.PublicApi;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.net.IDN;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The settings for obtaining a certificate by ACME. A node that starts with them accepts the terms
 * of service of the certificate authority.
 *
 * @param folder the folder for accounts and certificates
 * @param domains the DNS names of the certificate, without wildcards
 * @param email the contact of the account; empty = none
 * @param directory the HTTPS URL of the authority's ACME directory
 * @param trusted a PEM file with the certificates that verify the directory's server; {@code null}
 *     = the certificates of the platform
 * @param challengeAddress the address at which requests for port 80 of the domains arrive
 */
@PublicApi
public record AcmeSettings(
    Path folder,
    List<String> domains,
    String email,
    URI directory,
    @Nullable Path trusted,
    InetSocketAddress challengeAddress) {
  private static final Pattern DOMAIN = Pattern.compile("([a-z0-9-]+\\.)*[a-z][a-z0-9-]*");
  private static final Pattern EMAIL = Pattern.compile("[\\w.+'=~-]+@[\\w.-]+");
  private static final int DOMAIN_LENGTH_MAX = 253;
  private static final int LABEL_LENGTH_MAX = 64;

  /** Normalizes the domains, and throws {@code INVALID_CONFIG} for an invalid value. */
  public AcmeSettings {
    domains = domains.stream().map(AcmeSettings::toAscii).distinct().sorted().toList();
    if (domains.isEmpty()) {
      throw new DefraException(ErrorCode.INVALID_CONFIG, "a certificate needs a domain");
    }
    if (!email.isEmpty() && !EMAIL.matcher(email).matches()) {
      throw invalid("tls-email must be one e-mail address", email);
    }
    if (!"https".equals(directory.getScheme()) || directory.getHost() == null) {
      throw invalid("acme-directory must be an https URL", directory);
    }
  }

  private static String toAscii(String domain) {
    String rule = "tls-domain must be a DNS name without a wildcard or a port";
    String ascii;
    try {
      ascii = IDN.toASCII(domain, IDN.USE_STD3_ASCII_RULES).toLowerCase(Locale.ROOT);
    } catch (IllegalArgumentException malformed) {
      throw invalid(rule, domain);
    }
    if (ascii.length() > DOMAIN_LENGTH_MAX || !DOMAIN.matcher(ascii).matches()) {
      throw invalid(rule, domain);
    }
    return ascii;
  }

  private static DefraException invalid(String rule, Object given) {
    return new DefraException(ErrorCode.INVALID_CONFIG, rule, "Given", given);
  }

  /**
   * Returns the PEM file with the private key and the chain. Each authority and set of domains has
   * its own file, so a change of either leads to a new certificate.
   */
  public Path certificateFile() {
    return domainsFile(".pem");
  }

  Path attemptsFile() {
    return domainsFile(".attempts");
  }

  Path accountFile() {
    return folder
        .resolve(fileName(directory.getHost(), directory.toString()))
        .resolve("account.key");
  }

  private Path domainsFile(String extension) {
    return accountFile()
        .resolveSibling(fileName(domains.getFirst(), String.join(",", domains)) + extension);
  }

  private static String fileName(String label, String identity) {
    UUID digest = UUID.nameUUIDFromBytes(identity.getBytes(StandardCharsets.UTF_8));
    return label
            .substring(0, Math.min(label.length(), LABEL_LENGTH_MAX))
            .replaceAll("[^\\w.-]", "_")
        + "-"
        + digest.toString().substring(0, 8);
  }
}
