/**
 * The Kafka sink connector's settings: their types, defaults and descriptions, and their
 * validation.
 */
@NullMarked
package io.defradb.connect.sink.settings;

import org.jspecify.annotations.NullMarked;
