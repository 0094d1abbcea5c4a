package io.defradb.cli.start;

import io.defradb.cli.command.CommandException;
import io.defradb.cli.config.Setting;
import io.defradb.cli.config.Settings;
import io.defradb.http.acme.AcmeSettings;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the settings for a certificate from Let's Encrypt or another ACME authority. */
final class AcmeSettingsReader {
  private static final Pattern ADDRESS = Pattern.compile("(.*):([1-9]\\d{0,4})");
  private static final int PORT_MAX = 65535;

  private AcmeSettingsReader() {}

  /** Returns the settings. Throws unless the operator has accepted the terms of service. */
  static AcmeSettings read(Settings settings, List<String> domains) {
    if (settings.path(Setting.PUBLIC_KEY_PATH) != null
        || settings.path(Setting.PRIVATE_KEY_PATH) != null) {
      throw new CommandException(
          "tls-domain cannot be combined with pubkeypath or privkeypath; check the flags and config.yaml");
    }
    String directory = settings.text(Setting.ACME_DIRECTORY);
    var acme =
        new AcmeSettings(
            settings.root().resolve("certs").resolve("acme"),
            domains,
            settings.text(Setting.TLS_EMAIL),
            url(directory),
            settings.path(Setting.ACME_CA_FILE),
            address(settings.text(Setting.ACME_HTTP_ADDRESS)));
    if (!settings.isOn(Setting.TLS_ACCEPT_TERMS)) {
      String terms =
          acme.directory().getHost().endsWith(".letsencrypt.org")
              ? "https://letsencrypt.org/repository/"
              : "the link termsOfService in " + directory;
      throw new CommandException(
          "tls-domain needs your consent to the certificate authority's terms of service. Read them at "
              + terms
              + " and add --tls-accept-terms");
    }
    return acme;
  }

  private static URI url(String given) {
    try {
      return new URI(given);
    } catch (URISyntaxException e) {
      throw new CommandException("acme-directory must be an https URL. Given: " + given, e);
    }
  }

  private static InetSocketAddress address(String given) {
    Matcher parts = ADDRESS.matcher(given);
    if (!parts.matches() || Integer.parseInt(parts.group(2)) > PORT_MAX) {
      throw new CommandException("acme-http-address must be host:port or :port. Given: " + given);
    }
    String host = parts.group(1);
    int port = Integer.parseInt(parts.group(2));
    var address = host.isEmpty() ? new InetSocketAddress(port) : new InetSocketAddress(host, port);
    if (address.isUnresolved()) {
      throw new CommandException("acme-http-address has an unknown host. Given: " + given);
    }
    return address;
  }
}
