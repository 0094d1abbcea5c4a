/** Converts messages to operations of ingest. The entry point is {@link MessageMapper}. */
@NullMarked
package io.defradb.mqtt.mapping;

import org.jspecify.annotations.NullMarked;
