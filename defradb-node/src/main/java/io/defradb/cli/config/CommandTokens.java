package io.defradb.cli.config;

import io.defradb.client.NodeTokens;
import io.defradb.client.oneshot.NodeUrl;
import io.defradb.client.oneshot.OneShotClient;
import io.defradb.identity.BearerTokens;
import io.defradb.identity.Identity;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Creates the bearer tokens with which commands act for an identity on one node. */
public final class CommandTokens {
  private static final Duration LOOKUP_MAX = Duration.ofSeconds(30);
  private static final Duration CONNECT_MAX = Duration.ofSeconds(10);

  private CommandTokens() {}

  /** Returns the tokens for the node that the settings name. */
  public static NodeTokens of(Settings settings, Identity identity, InstantSource clock) {
    return of(
        node(settings),
        settings.trustedCertificates(),
        identity,
        account(settings),
        lifetime(settings),
        clock);
  }

  /**
   * Returns the tokens for a node.
   *
   * @param trusted a PEM file with the only trusted certificates; {@code null} = the platform's
   * @param account a SourceHub account that may act for the identity; {@code null} = none
   */
  public static NodeTokens of(
      NodeUrl node,
      @Nullable Path trusted,
      Identity identity,
      @Nullable String account,
      InstantSource clock) {
    return of(node, trusted, identity, account, BearerTokens.LIFETIME, clock);
  }

  private static NodeTokens of(
      NodeUrl node,
      @Nullable Path trusted,
      Identity identity,
      @Nullable String account,
      Duration lifetime,
      InstantSource clock) {
    var anonymous = new OneShotClient(node, Map.of(), CONNECT_MAX, LOOKUP_MAX, trusted);
    return new NodeTokens(
        identity,
        node.authority(),
        lifetime,
        account,
        clock,
        () -> anonymous.send("GET", NodeTokens.IDENTITY_PATH, Map.of(), null));
  }

  /**
   * Returns a token for a node that does not respond, so that its DID is unknown. A token for an IP
   * address is restricted to the node that listens there. A node cannot check a host name.
   */
  public static String offline(Settings settings, Identity identity, InstantSource clock) {
    NodeUrl node = node(settings);
    boolean isAddress = Pattern.matches("localhost|[0-9.]+|\\[.*]", node.host());
    return BearerTokens.mint(
        identity,
        node.authority(),
        clock.instant(),
        lifetime(settings),
        account(settings),
        isAddress ? node.authority() : null);
  }

  private static Duration lifetime(Settings settings) {
    Duration max = settings.tokenLifetimeMax();
    return max.isZero() || max.compareTo(BearerTokens.LIFETIME) > 0 ? BearerTokens.LIFETIME : max;
  }

  private static NodeUrl node(Settings settings) {
    return OneShotClient.parse(settings.nodeAddress());
  }

  private static @Nullable String account(Settings settings) {
    String account = settings.text(Setting.SOURCE_HUB_ADDRESS);
    return account.isEmpty() ? null : account;
  }
}
