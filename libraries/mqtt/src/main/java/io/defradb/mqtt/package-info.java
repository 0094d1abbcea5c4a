/**
 * Stores the messages of an MQTT broker as documents. The entry point is {@link MqttSubscriber}.
 */
@NullMarked
package io.defradb.mqtt;

import org.jspecify.annotations.NullMarked;
