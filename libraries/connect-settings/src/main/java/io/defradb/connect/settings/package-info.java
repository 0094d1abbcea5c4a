/**
 * Code shared by the Kafka source and sink connectors: the settings for the connection to the
 * DefraDB node, hints for user interfaces, validation errors, and the version. It depends on
 * neither connector.
 */
@NullMarked
package io.defradb.connect.settings;

import org.jspecify.annotations.NullMarked;
