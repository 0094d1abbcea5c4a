/**
 * The Kafka source connector's settings: their types, defaults and descriptions, and their
 * validation.
 */
@NullMarked
package io.defradb.connect.source.settings;

import org.jspecify.annotations.NullMarked;
