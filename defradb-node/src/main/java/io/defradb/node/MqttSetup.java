package io.defradb.node;

import io.defradb.acp.Principal;
import io.defradb.client.ClientCertificate;
import io.defradb.client.TrustedCertificates;
import io.defradb.db.Database;
import io.defradb.engine.DaemonThreads;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.mqtt.MqttIntake;
import io.defradb.fleet.mqtt.MqttSource;
import io.defradb.fleet.service.FleetServices;
import io.defradb.fleet.yaml.MqttReader;
import io.defradb.identity.Identity;
import io.defradb.mqtt.MqttSubscriber;
import io.defradb.mqtt.mapping.Message;
import io.defradb.mqtt.mapping.MessageMapper;
import io.defradb.mqtt.wire.Credentials;
import io.defradb.multiformats.Bytes;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.draft.NewCollections;
import java.nio.file.Path;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/** Starts the subscriber to an MQTT broker. No other class of the node uses that library. */
final class MqttSetup {
  private static final String NEEDS_USER = "DEFRA_MQTT_PASSWORD needs --mqtt-username";

  private MqttSetup() {}

  /** Throws INVALID_CONFIG for settings that cannot work. */
  static void check(NodeConfig config) {
    NodeConfig.Mqtt mqtt = config.mqtt();
    if (mqtt.file() != null) {
      new MqttFile(mqtt.file()).source();
      requireDisk(config);
    }
    if (mqtt.file() != null && mqtt.username().isEmpty() && !mqtt.password().isEmpty()) {
      throw new DefraException(ErrorCode.INVALID_CONFIG, NEEDS_USER);
    }
    if (mqtt.authorities() != null || mqtt.certificate() != null) {
      tls(mqtt);
    }
  }

  /**
   * Starts the subscriber; {@code null} if the node can have no broker.
   *
   * @param fleet {@code null} without a network
   * @param identity owns the documents; {@code null} = none
   */
  static @Nullable MqttIntake start(
      NodeConfig config,
      Database database,
      @Nullable FleetServices fleet,
      @Nullable Identity identity) {
    NodeConfig.Mqtt mqtt = config.mqtt();
    MqttFile file = mqtt.file() == null ? null : new MqttFile(mqtt.file());
    if (file == null && fleet == null) {
      return null;
    }
    try {
      var subscriber =
          new MqttSubscriber(
              database,
              () -> source(config, file, fleet == null ? Optional.empty() : fleet.mqtt()),
              new Credentials(mqtt.username(), mqtt.password(), () -> tls(mqtt)),
              identity == null ? Principal.ANONYMOUS : new Principal(identity.did()),
              InstantSource.system(),
              new DaemonThreads("mqtt"));
      subscriber.start();
      return subscriber;
    } catch (NoClassDefFoundError missing) {
      if (file == null) {
        return null; // a fleet's status says so if it gives this member a broker
      }
      throw new DefraException(
          ErrorCode.INVALID_CONFIG, "MQTT needs the library io.defradb:defradb-mqtt", missing);
    }
  }

  /** See {@link io.defradb.http.endpoint.node.NodeControl#tryMqtt}. */
  static List<MqttIntake.Preview> preview(
      MqttReader.Trial trial, Database database, String topic, Bytes payload) {
    Map<String, CollectionVersion> types = new HashMap<>();
    if (trial.types().isEmpty()) {
      database.read(it -> it.catalog().active()).forEach(type -> types.put(type.name(), type));
    }
    List<CollectionVersion> declared = NewCollections.unchecked(trial.types(), Set.of());
    for (int i = 0; i < declared.size(); i++) {
      CollectionVersion type = declared.get(i);
      types.put(type.name(), type.withIdentity(trial.types().get(i).identity().resolve(type)));
    }
    return new MessageMapper(
            trial.source(), name -> Optional.ofNullable(types.get(name)), new Principal("trial"))
        .preview(
            new Message(
                topic, payload, InstantSource.system().instant().truncatedTo(ChronoUnit.MICROS)));
  }

  /** Returns the rules that the node has now. Throws if it has none. */
  static MqttSource source(NodeConfig config, @Nullable FleetServices fleet) {
    Path file = config.mqtt().file();
    return source(
            config,
            file == null ? null : new MqttFile(file),
            fleet == null ? Optional.empty() : fleet.mqtt())
        .orElseThrow(() ->
            new DefraException(
                ErrorCode.INVALID_ARGUMENT,
                "this node has no rules for MQTT: give a file with rules"));
  }

  private static Optional<MqttSource> source(
      NodeConfig config, @Nullable MqttFile file, Optional<MqttSource> ofFleet) {
    if (file != null && ofFleet.isPresent()) {
      throw new DefraException(
          ErrorCode.INVALID_CONFIG,
          "both the fleet and --mqtt-file give this node a broker: remove one");
    }
    ofFleet.ifPresent(_ -> requireDisk(config));
    if (ofFleet.isPresent()
        && config.mqtt().username().isEmpty()
        && !config.mqtt().password().isEmpty()) {
      throw new DefraException(ErrorCode.INVALID_CONFIG, NEEDS_USER);
    }
    return file == null ? ofFleet : Optional.of(file.source());
  }

  private static void requireDisk(NodeConfig config) {
    if (config.store().isInMemory()) {
      throw new DefraException(
          ErrorCode.INVALID_CONFIG,
          "a node with --store memory cannot subscribe to MQTT, because it would lose acknowledged messages");
    }
  }

  private static SSLSocketFactory tls(NodeConfig.Mqtt mqtt) {
    String flag = "--mqtt-ca-file";
    try {
      SSLContext trusting =
          mqtt.authorities() == null ? null : TrustedCertificates.read(mqtt.authorities());
      flag = "--mqtt-cert-file";
      SSLContext context =
          mqtt.certificate() == null
              ? trusting
              : ClientCertificate.read(mqtt.certificate(), mqtt.authorities());
      return context == null
          ? (SSLSocketFactory) SSLSocketFactory.getDefault()
          : context.getSocketFactory();
    } catch (IllegalArgumentException unusable) {
      throw new DefraException(
          ErrorCode.INVALID_CONFIG, "cannot use " + flag + ": " + unusable.getMessage());
    }
  }
}
