/**
 * A command line that writes one topic to an Iceberg table in a local folder, with the table writer
 * of the Iceberg connector and without Kafka Connect. The entry point is {@link
 * io.defradb.iceberg.IcebergCommand}.
 */
@NullMarked
package io.defradb.iceberg;

import org.jspecify.annotations.NullMarked;
