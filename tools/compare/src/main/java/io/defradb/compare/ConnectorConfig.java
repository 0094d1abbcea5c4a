package io.defradb.compare;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.StringReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigTransformer;
import org.apache.kafka.common.config.provider.ConfigProvider;
import org.apache.kafka.common.config.provider.DirectoryConfigProvider;
import org.apache.kafka.common.config.provider.EnvVarConfigProvider;
import org.apache.kafka.common.config.provider.FileConfigProvider;

/** Reads the configuration of a connector from a file, or from the REST API of Kafka Connect. */
final class ConnectorConfig {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** The settings whose secrets only a worker needs. */
  private static final Pattern OF_WORKER =
      Pattern.compile(
          "(consumer|producer|admin|errors|predicates|iceberg\\.kafka|(key|value|header)\\.converter)\\.|transforms\\.[^.]+\\.(?!type$|regex$|replacement$)");

  private ConnectorConfig() {}

  /**
   * Returns the settings, with the secrets that a comparison needs.
   *
   * @param location a file of JSON or properties, or the URL of a connector
   * @param overrides settings that replace those at the location
   */
  static Map<String, String> read(
      String location, Map<String, String> overrides, boolean sendsSignals)
      throws IOException, InterruptedException {
    boolean isUrl = location.matches("(?i)https?://.*");
    String shown = location.replaceFirst("(?<=://).*@", "***@");
    String text = isUrl ? fetch(location, shown) : Files.readString(Path.of(location));
    Map<String, String> settings =
        isUrl || text.stripLeading().startsWith("{") ? ofJson(text, shown) : ofProperties(text);
    settings.putAll(overrides);
    settings
        .entrySet()
        .removeIf(it ->
            ConfigTransformer.DEFAULT_PATTERN.matcher(it.getValue()).find()
                && (OF_WORKER.matcher(it.getKey()).lookingAt()
                    || (!sendsSignals && it.getKey().startsWith("signal."))));
    return withSecrets(settings);
  }

  private static String fetch(String location, String shown)
      throws IOException, InterruptedException {
    URI url;
    HttpRequest.Builder request;
    try {
      url = URI.create(location);
      request = HttpRequest.newBuilder(url).timeout(TIMEOUT);
    } catch (IllegalArgumentException e) { // Its message would show a password.
      throw new IOException(shown + " is not a valid URL");
    }
    if (url.getUserInfo() != null) {
      byte[] login = url.getUserInfo().getBytes(StandardCharsets.UTF_8);
      request.header("Authorization", "Basic " + Base64.getEncoder().encodeToString(login));
    }
    HttpResponse<String> response;
    try {
      response =
          HttpClient.newBuilder()
              .version(HttpClient.Version.HTTP_1_1)
              .build()
              .send(request.build(), HttpResponse.BodyHandlers.ofString());
    } catch (IOException e) {
      throw new IOException("Reading " + shown + " failed", e);
    }
    if (response.statusCode() != 200) {
      throw new IOException(shown + " responds with the status " + response.statusCode());
    }
    return response.body();
  }

  private static Map<String, String> ofJson(String text, String shown) throws IOException {
    JsonNode json;
    try {
      json = new ObjectMapper().readTree(text);
    } catch (JsonProcessingException e) { // Its message could show a secret.
      throw new IOException(shown + " is not valid JSON");
    }
    Map<String, String> settings = new HashMap<>();
    if (json.hasNonNull("name")) {
      settings.put("name", json.get("name").asText());
    }
    for (var setting : (json.has("config") ? json.get("config") : json).properties()) {
      if (!setting.getValue().isNull()) {
        settings.put(setting.getKey(), setting.getValue().asText());
      }
    }
    return settings;
  }

  private static Map<String, String> ofProperties(String text) throws IOException {
    var properties = new Properties();
    properties.load(new StringReader(text));
    Map<String, String> settings = new HashMap<>();
    properties.stringPropertyNames().forEach(key -> settings.put(key, properties.getProperty(key)));
    return settings;
  }

  /** Replaces the references to Kafka's own configuration providers, under their usual names. */
  private static Map<String, String> withSecrets(Map<String, String> settings) throws IOException {
    Map<String, ConfigProvider> providers =
        Map.of(
            "file", new FileConfigProvider(),
            "dir", new DirectoryConfigProvider(),
            "directory", new DirectoryConfigProvider(),
            "env", new EnvVarConfigProvider());
    providers.values().forEach(provider -> provider.configure(Map.of()));
    Map<String, String> resolved = new ConfigTransformer(providers).transform(settings).data();
    for (Map.Entry<String, String> setting : settings.entrySet()) {
      if (ConfigTransformer.DEFAULT_PATTERN.matcher(setting.getValue()).find()
          && setting.getValue().equals(resolved.get(setting.getKey()))) {
        throw new IOException(
            "%s refers to a secret that this machine lacks: add --set %1$s=VALUE"
                .formatted(setting.getKey()));
      }
    }
    return new HashMap<>(resolved);
  }
}
