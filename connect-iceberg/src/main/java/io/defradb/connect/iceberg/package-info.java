/**
 * A Kafka Connect sink that keeps Apache Iceberg tables equal to DefraDB collections. It reads the
 * documented change events, and uses no code of the node or the other connectors. The entry point
 * is {@link io.defradb.connect.iceberg.DefraIcebergSinkConnector}.
 */
@NullMarked
package io.defradb.connect.iceberg;

import org.jspecify.annotations.NullMarked;
