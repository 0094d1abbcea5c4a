/**
 * Speaks MQTT 3.1.1 and 5 as a subscriber with a stored session. The entry point is {@link
 * BrokerConnection}.
 */
@NullMarked
package io.defradb.mqtt.wire;

import org.jspecify.annotations.NullMarked;
