package io.defradb.mqtt;

import io.defradb.fleet.mqtt.MqttIntake;
import io.defradb.fleet.mqtt.MqttIntake.Count;
import io.defradb.logging.Loggers;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Collects the status of a subscriber, and logs its changes. Thread-safe. */
final class IntakeState {
  private static final Logger LOG = Loggers.get("mqtt");

  private final Map<Count, Long> counts = new EnumMap<>(Count.class);
  private String broker = "";
  private boolean isConnected;
  private String problem = "";
  private boolean hasWarnedOfQos;
  private boolean hasLostSession;
  private List<String> brokerWarnings = List.of();
  private @Nullable Instant lastMessage;

  IntakeState() {
    Stream.of(Count.values()).forEach(count -> counts.put(count, 0L));
  }

  /** Sets the broker; empty = none. */
  synchronized void use(String nextBroker) {
    if (!broker.equals(nextBroker)) {
      broker = nextBroker;
      isConnected = false;
      problem = "";
    }
  }

  /** Sets the state of the connection. {@code nextProblem} has no figures, which would change. */
  synchronized void set(boolean isNowConnected, String nextProblem) {
    if (!nextProblem.isEmpty() && !nextProblem.equals(problem)) {
      LOG.atError()
          .addKeyValue("Broker", broker)
          .addKeyValue("Error", nextProblem)
          .log("Storing MQTT messages failed");
    } else if (isNowConnected && nextProblem.isEmpty() && !(isConnected && problem.isEmpty())) {
      LOG.atInfo().addKeyValue("Broker", broker).log("Storing MQTT messages");
    }
    isConnected = isNowConnected;
    problem = nextProblem;
  }

  /** Returns the time of a message's receipt, which is later than that of the previous message. */
  synchronized Instant received(Instant now, int qos) {
    if (qos == 0 && !hasWarnedOfQos) {
      hasWarnedOfQos = true;
      LOG.warn(
          "Some MQTT messages have QoS 0, so a stop of this node or of the broker can lose them: publish with QoS 1, or set upgrade_outgoing_qos true in Mosquitto");
    }
    Instant time = now.truncatedTo(ChronoUnit.MICROS);
    Instant last = lastMessage;
    boolean isBehind = last != null && !time.isAfter(last) && time.isAfter(last.minusSeconds(1));
    Instant unique = last != null && isBehind ? last.plus(1, ChronoUnit.MICROS) : time;
    lastMessage = unique;
    return unique;
  }

  synchronized void count(Count result) {
    if (counts.merge(result, 1L, Long::sum) == 1 && result == Count.REJECTED) {
      LOG.warn(
          "An MQTT message was rejected. `defradb client mqtt rejected` lists it and later messages with their reasons");
    }
  }

  synchronized void warn(List<String> ofBroker) {
    brokerWarnings = ofBroker;
  }

  synchronized void noteLostSession() {
    hasLostSession = true;
    LOG.error("The previous MQTT session has ended, so messages may be lost");
  }

  synchronized MqttIntake.Status status(long kept, List<String> pathWarnings) {
    List<String> warnings = new ArrayList<>(pathWarnings);
    warnings.addAll(isConnected ? brokerWarnings : List.of());
    if (hasLostSession) {
      warnings.add("a session has ended since the node's start, so messages may be lost");
    }
    return new MqttIntake.Status(
        broker, isConnected, problem, warnings, Map.copyOf(counts), kept, lastMessage);
  }
}
