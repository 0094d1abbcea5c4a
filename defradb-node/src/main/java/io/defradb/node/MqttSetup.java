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
import io.defradb.identity.Identity;
import io.defradb.mqtt.MqttSubscriber;
import io.defradb.mqtt.wire.Credentials;
import java.time.InstantSource;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/** Starts the subscriber to an MQTT broker. No other class of the node uses that library. */
final class MqttSetup {
  private MqttSetup() {}

  /** Throws INVALID_CONFIG for settings that cannot work. */
  static void check(NodeConfig config) {
    NodeConfig.Mqtt mqtt = config.mqtt();
    if (mqtt.file() != null) {
      new MqttFile(mqtt.file()).source();
      requireDisk(config);
    }
    if (mqtt.username().isEmpty() && !mqtt.password().isEmpty()) {
      throw new DefraException(
          ErrorCode.INVALID_CONFIG, "DEFRA_MQTT_PASSWORD needs --mqtt-username");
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

  private static Optional<MqttSource> source(
      NodeConfig config, @Nullable MqttFile file, Optional<MqttSource> ofFleet) {
    if (file != null && ofFleet.isPresent()) {
      throw new DefraException(
          ErrorCode.INVALID_CONFIG,
          "both the fleet and --mqtt-file give this node a broker: remove one");
    }
    ofFleet.ifPresent(any -> requireDisk(config));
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
