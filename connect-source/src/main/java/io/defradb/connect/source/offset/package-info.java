/**
 * The Kafka source connector's source partitions and offsets, and the formats in which Kafka
 * Connect stores them. Older formats stay readable. The package performs no I/O.
 */
@NullMarked
package io.defradb.connect.source.offset;

import org.jspecify.annotations.NullMarked;
