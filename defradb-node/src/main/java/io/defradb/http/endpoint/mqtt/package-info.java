/** The endpoints below {@code /api/v0/mqtt}. The entry point is {@link MqttEndpoints}. */
@NullMarked
package io.defradb.http.endpoint.mqtt;

import org.jspecify.annotations.NullMarked;
