package io.defradb.connect.settings;

import io.defradb.client.ClientCertificate;
import io.defradb.client.SecureUrls;
import io.defradb.client.TrustedCertificates;
import io.defradb.crypto.KeyType;
import io.defradb.error.DefraException;
import io.defradb.identity.BearerTokens;
import io.defradb.identity.Identity;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.apache.kafka.common.config.ConfigDef.Type;

/**
 * The settings of a Kafka connector's HTTP connection to a DefraDB node, each with its name,
 * default, description and validation.
 */
public enum NodeSetting {
  URL(
      "defradb.url",
      Type.STRING,
      "http://127.0.0.1:9181",
      "http(s) address",
      "Node URL",
      "Address of the node's HTTP API, including a gateway's path prefix. Several, separated by"
          + " commas, are hubs that replicate to each other.") {
    @Override
    void check(String value) {
      List<URI> urls = NodeConnectionConfig.urls(value);
      for (URI uri : urls) {
        String scheme = String.valueOf(uri.getScheme()).toLowerCase(Locale.ROOT);
        if (uri.getHost() == null || !List.of("http", "https").contains(scheme)) {
          throw new IllegalArgumentException("it has no host, or is neither http nor https");
        }
      }
      if (Set.copyOf(urls).size() < urls.size() || urls.size() > NodeConnectionConfig.HUBS_MAX) {
        throw new IllegalArgumentException(
            "it lists a hub twice, or more than " + NodeConnectionConfig.HUBS_MAX + " hubs");
      }
    }
  },

  REQUEST_TIMEOUT(
      "defradb.request.timeout.ms",
      Type.LONG,
      "30000",
      "[100,...,600000]",
      "Request timeout",
      "Milliseconds until a request to the node times out and is retried.") {
    @Override
    void check(String value) {
      long millis = Long.parseLong(value);
      if (millis < 100 || millis > 600_000) {
        throw new IllegalArgumentException("it is out of range");
      }
    }
  },

  TRUSTED(
      "defradb.tls.ca.file",
      Type.STRING,
      "",
      "PEM file",
      "Trusted certificates",
      "Certificates to trust for an https node, instead of the platform's: its own, or its"
          + " authority's.") {
    @Override
    void check(String value) {
      if (!value.isEmpty()) {
        TrustedCertificates.read(Path.of(value));
      }
    }
  },

  PROXY(
      "defradb.proxy",
      Type.PASSWORD,
      "",
      "http://USER:PASSWORD@HOST:PORT, or environment",
      "HTTP proxy",
      "Proxy for an https node and the OpenID provider; environment: the worker's HTTPS_PROXY and NO_PROXY.") {
    @Override
    void check(String value) {
      try {
        NodeConnectionConfig.proxy(value);
      } catch (DefraException invalid) {
        throw new IllegalArgumentException(invalid.getMessage(), invalid);
      }
    }
  },
  IDENTITY_KEY(
      "defradb.identity.key",
      Type.PASSWORD,
      "",
      "private key in hexadecimal",
      "Identity key",
      "Private key of the connector's identity; empty: anonymous requests. It signs a token per"
          + " request and never leaves the worker.") {
    @Override
    void check(String value) {
      if (!value.isEmpty() && !isKey(KeyType.SECP256K1, value) && !isKey(KeyType.ED25519, value)) {
        throw new IllegalArgumentException("it is a key of no known type");
      }
    }
  },

  IDENTITY_KEY_TYPE(
      "defradb.identity.key.type",
      Type.STRING,
      KeyType.SECP256K1.word(),
      "[secp256k1, ed25519]",
      "Identity key type",
      "Type of the identity key.") {
    @Override
    void check(String value) {
      if (!List.of(KeyType.SECP256K1.word(), KeyType.ED25519.word()).contains(value)) {
        throw new IllegalArgumentException("it is neither secp256k1 nor ed25519");
      }
    }
  },

  TOKEN_LIFETIME(
      "defradb.identity.token.lifetime.ms",
      Type.LONG,
      String.valueOf(BearerTokens.LIFETIME.toMillis()),
      "[5000,...,86400000]",
      "Token lifetime",
      "Validity of a token in milliseconds. It must cover a request's transmission and the"
          + " clock skew.") {
    @Override
    void check(String value) {
      long millis = Long.parseLong(value);
      if (millis < 5000 || millis > 86_400_000) {
        throw new IllegalArgumentException("it is out of range");
      }
    }
  },
  API_KEY(
      "defradb.api.key",
      Type.PASSWORD,
      "",
      "API key",
      "API key",
      "API key of the node, instead of an identity.") {
    @Override
    void check(String value) {
      if (!value.matches("(defra_\\w+)?")) {
        throw new IllegalArgumentException("it is no API key");
      }
    }
  },
  CLIENT_CERTIFICATE(
      "defradb.tls.client.file",
      Type.STRING,
      "",
      "PEM file",
      "Client certificate",
      "Certificate and PKCS #8 key with which the connector logs in to an https node.") {
    @Override
    void check(String value) {
      if (!value.isEmpty()) {
        ClientCertificate.read(Path.of(value), null);
      }
    }
  },
  OIDC_TOKEN_URL(
      "defradb.oidc.token.url",
      Type.STRING,
      "",
      "https address",
      "OIDC token endpoint",
      "Token endpoint of an OpenID provider, at which the connector logs in by client credentials.") {
    @Override
    void check(String value) {
      if (!value.isEmpty() && !SecureUrls.isSecure(value)) {
        throw new IllegalArgumentException("http is allowed on loopback only");
      }
    }
  },
  OIDC_CLIENT_ID(
      "defradb.oidc.client.id",
      Type.STRING,
      "",
      "string",
      "OIDC client ID",
      "ID of the connector at the OpenID provider.") {
    @Override
    void check(String value) {}
  },
  OIDC_CLIENT_SECRET(
      "defradb.oidc.client.secret",
      Type.PASSWORD,
      "",
      "string",
      "OIDC client secret",
      "Secret of the connector at the OpenID provider.") {
    @Override
    void check(String value) {}
  },
  OIDC_AUDIENCE(
      "defradb.oidc.audience",
      Type.STRING,
      "",
      "string",
      "OIDC audience",
      "Audience of the requested access tokens, which Auth0 needs; empty: none is requested.") {
    @Override
    void check(String value) {}
  },
  OIDC_SCOPE(
      "defradb.oidc.scope",
      Type.STRING,
      "",
      "string",
      "OIDC scope",
      "Scope of the requested access tokens; empty: the provider's default.") {
    @Override
    void check(String value) {}
  };

  static boolean isKey(KeyType type, String hex) {
    try {
      Identity.parse(type, hex);
      return true;
    } catch (DefraException e) {
      return false;
    }
  }

  private final String key;
  private final Type type;
  private final String initial;
  private final String range;
  private final String display;
  private final String meaning;

  NodeSetting(String key, Type type, String initial, String range, String display, String meaning) {
    this.key = key;
    this.type = type;
    this.initial = initial;
    this.range = range;
    this.display = display;
    this.meaning = meaning;
  }

  /**
   * Validates a value. Throws {@code IllegalArgumentException}, whose message never contains a
   * secret.
   */
  abstract void check(String value);

  /**
   * Validates a value.
   *
   * @throws IllegalArgumentException with a complete clause for users
   */
  public void require(String value) {
    try {
      check(value);
    } catch (IllegalArgumentException e) {
      String reason = type == Type.PASSWORD || e.getMessage() == null ? "" : ": " + e.getMessage();
      throw new IllegalArgumentException("must be " + expected() + reason, e);
    }
  }

  private String expected() {
    return this == URL ? "an address such as " + initial : range;
  }

  public String key() {
    return key;
  }

  public Type type() {
    return type;
  }

  /** Returns the default value. */
  public String initial() {
    return initial;
  }

  /** Returns a short description of the allowed values. */
  public String range() {
    return range;
  }

  public String display() {
    return display;
  }

  public String meaning() {
    return meaning;
  }
}
