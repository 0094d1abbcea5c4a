package io.defradb.spring;

import io.defradb.api.PublicApi;
import io.defradb.client.ClientSettings;
import io.defradb.client.DefraClient;
import io.defradb.client.NodeTokens;
import io.defradb.client.TrustedCertificates;
import io.defradb.embedded.EmbeddedDatabase;
import io.defradb.embedded.EmbeddedDatabaseBuilder;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.identity.BearerTokens;
import io.defradb.identity.Identity;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties of an embedded database, or of the client of a node.
 *
 * @param directory Directory of the embedded database. It is created if it is missing.
 * @param inMemory Whether the embedded database is in memory instead of its directory, for tests.
 * @param encryptionKey AES key that encrypts the directory: 16, 24 or 32 bytes in hexadecimal.
 * @param syncWrites Whether each change is flushed to disk, so that it survives a loss of power.
 * @param identityKey Private secp256k1 key in hexadecimal. It signs the changes of the embedded
 *     database, or the requests to the node.
 * @param url URL of a node, which is used instead of an embedded database.
 * @param connectTimeout Time limit for connecting to the node.
 * @param requestTimeout Time limit of a request to the node.
 * @param trustedCertificates PEM file with the certificates to trust for the node, instead of the
 *     platform's.
 * @param allowPublicDocuments Whether an embedded database without an identity key may create
 *     documents of types with a policy. Everybody can read and change them.
 */
@ConfigurationProperties("defradb")
@PublicApi
public record DefraProperties(
    @Nullable String directory,
    boolean inMemory,
    @Nullable String encryptionKey,
    @DefaultValue("true") boolean syncWrites,
    @Nullable String identityKey,
    @Nullable URI url,
    @DefaultValue("5s") Duration connectTimeout,
    @DefaultValue("30s") Duration requestTimeout,
    @Nullable String trustedCertificates,
    boolean allowPublicDocuments) {

  EmbeddedDatabase openDatabase() {
    EmbeddedDatabaseBuilder builder =
        EmbeddedDatabase.builder()
            .syncWrites(syncWrites)
            .allowPublicDocuments(allowPublicDocuments);
    if (!inMemory) {
      if (directory == null || directory.isBlank()) {
        throw invalid("set defradb.directory, defradb.url or defradb.in-memory=true");
      }
      builder.directory(Path.of(directory));
    }
    if (encryptionKey != null) {
      useKey("encryption-key", encryptionKey, builder::encryptionKey);
    }
    if (identityKey != null) {
      useKey("identity-key", identityKey, builder::signingKey);
    }
    return builder.open();
  }

  DefraClient createClient() {
    if (url == null || !url.toString().matches("(?i)https?://.+")) {
      throw invalid("defradb.url must begin with http:// or https://");
    }
    if (directory != null
        || inMemory
        || encryptionKey != null
        || !syncWrites
        || allowPublicDocuments) {
      throw invalid(
          "remove either defradb.url or the properties of an embedded database: directory,"
              + " in-memory, encryption-key, allow-public-documents and sync-writes");
    }
    DefraClient anonymous = createClient(url, () -> "");
    if (identityKey == null) {
      return anonymous;
    }
    Identity identity = useKey("identity-key", identityKey, Identity::fromStored);
    return createClient(
        url,
        NodeTokens.forNode(
            url, anonymous, identity, BearerTokens.LIFETIME, InstantSource.system()));
  }

  private DefraClient createClient(URI node, Supplier<String> tokens) {
    var tls =
        trustedCertificates == null ? null : TrustedCertificates.read(Path.of(trustedCertificates));
    return new DefraClient(new ClientSettings(node, tokens, connectTimeout, requestTimeout, tls));
  }

  /** Checks a key after binding, because Spring Boot logs the values that it cannot bind. */
  private static <T> T useKey(String property, String hex, Function<byte[], T> use) {
    try {
      return use.apply(HexFormat.of().parseHex(hex.strip()));
    } catch (IllegalArgumentException notHexadecimal) {
      throw invalid("defradb." + property + " must consist of pairs of hexadecimal digits");
    } catch (DefraException rejected) {
      throw invalid("defradb." + property + " is invalid: " + rejected.getMessage());
    }
  }

  private static DefraException invalid(String message) {
    return new DefraException(ErrorCode.INVALID_CONFIG, message);
  }

  /** Omits the keys, and the URL with its possible credentials. */
  @Override
  public String toString() {
    return "DefraProperties[directory=" + directory + ", inMemory=" + inMemory + "]";
  }
}
