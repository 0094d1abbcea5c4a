package io.defradb.quickstart;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The files in {@code config} that describe the data of a run.
 *
 * @param fleetFile the description of the fleet, if the nodes form one
 * @param replaced texts of that file, with what this run uses instead
 * @param sinks the names of the sink connectors
 * @param source the name of the source connector
 */
record Sample(String fleetFile, Map<String, String> replaced, List<String> sinks, String source) {

  static final Sample AIRPORTS =
      new Sample("fleet.yaml", Map.of(), List.of(Names.SINK), Names.SOURCE);

  /** Returns the readings of sensors that publish to a broker. */
  static Sample readings(MqttBroker broker) {
    return new Sample(
        "fleet-mqtt.yaml",
        Map.of("localhost:1883", broker.address(), "version: 5", "version: " + broker.version()),
        List.of(),
        "readings-source");
  }

  List<String> connectors() {
    return Stream.concat(sinks.stream(), Stream.of(source)).toList();
  }
}
