/**
 * An example application that writes change events from Kafka to an Iceberg table with the current
 * documents of a DefraDB collection. It reads the documented record format (JSON with schemas) and
 * is independent of the connector's code. The entry point is {@link
 * io.defradb.iceberg.IcebergCommand}.
 */
@NullMarked
package io.defradb.iceberg;

import org.jspecify.annotations.NullMarked;
