/**
 * Describes which MQTT messages a node stores. The entry point is {@link MqttSource}. The library
 * {@code defradb-mqtt} subscribes, and implements {@link MqttIntake}.
 */
@NullMarked
package io.defradb.fleet.mqtt;

import org.jspecify.annotations.NullMarked;
