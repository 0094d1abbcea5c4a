/**
 * An example application that writes change events from Kafka to a data lake of Parquet files, and
 * queries them with SQL. Each partition of a topic becomes a changelog of Parquet files, and SQL
 * views on them return the current documents. The application reads the documented record format
 * (JSON with schemas) and is independent of the source connector's code. The entry point is {@link
 * io.defradb.lake.LakeCommand}.
 */
@NullMarked
package io.defradb.lake;

import org.jspecify.annotations.NullMarked;
