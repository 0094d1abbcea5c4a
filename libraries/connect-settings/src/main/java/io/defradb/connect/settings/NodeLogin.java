package io.defradb.connect.settings;

import io.defradb.client.OidcClient;
import java.net.URI;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * How a connector without an identity logs in to its node.
 *
 * @param certificate a PEM file with a client certificate and its key
 */
public record NodeLogin(
    Optional<String> apiKey, Optional<OidcClient> oidc, Optional<Path> certificate) {
  public static final NodeLogin NONE =
      new NodeLogin(Optional.empty(), Optional.empty(), Optional.empty());

  private static final List<NodeSetting> TOKEN_SOURCES =
      List.of(NodeSetting.IDENTITY_KEY, NodeSetting.API_KEY, NodeSetting.OIDC_TOKEN_URL);
  private static final List<NodeSetting> OIDC =
      List.of(
          NodeSetting.OIDC_TOKEN_URL, NodeSetting.OIDC_CLIENT_ID, NodeSetting.OIDC_CLIENT_SECRET);

  static NodeLogin of(Function<NodeSetting, String> values) {
    Function<NodeSetting, Optional<String>> given =
        setting -> Optional.of(values.apply(setting)).filter(it -> !it.isEmpty());
    return new NodeLogin(
        given.apply(NodeSetting.API_KEY),
        given
            .apply(NodeSetting.OIDC_TOKEN_URL)
            .map(url ->
                new OidcClient(
                    URI.create(url),
                    values.apply(NodeSetting.OIDC_CLIENT_ID),
                    values.apply(NodeSetting.OIDC_CLIENT_SECRET),
                    values.apply(NodeSetting.OIDC_SCOPE),
                    values.apply(NodeSetting.OIDC_AUDIENCE))),
        given.apply(NodeSetting.CLIENT_CERTIFICATE).map(Path::of));
  }

  /** Returns a clause for each setting that contradicts the others. */
  static Map<NodeSetting, String> conflicts(Predicate<NodeSetting> isSet) {
    Map<NodeSetting, String> conflicts = new EnumMap<>(NodeSetting.class);
    List<NodeSetting> sources = TOKEN_SOURCES.stream().filter(isSet).toList();
    if (sources.size() > 1) {
      conflicts.put(sources.get(1), "cannot be combined with " + sources.get(0).key());
    }
    if (OIDC.stream().noneMatch(isSet)) {
      return conflicts;
    }
    OIDC.stream()
        .filter(isSet.negate())
        .forEach(it -> conflicts.put(it, "is needed for a login by OIDC"));
    return conflicts;
  }

  @Override
  public String toString() {
    return "NodeLogin[hasApiKey="
        + apiKey.isPresent()
        + ", oidc="
        + oidc
        + ", certificate="
        + certificate
        + "]";
  }
}
