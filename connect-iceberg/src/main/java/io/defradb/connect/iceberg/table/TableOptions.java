package io.defradb.connect.iceberg.table;

import io.defradb.connect.consumer.SweepRule;
import io.defradb.connect.iceberg.column.Partitioning;
import java.util.Map;

/**
 * Says how a table is created and maintained.
 *
 * @param isCreated whether a missing table is created
 * @param isEvolved whether columns are added and widened
 * @param properties of a new table
 * @param snapshotsMax number of snapshots above which the oldest expire, whatever their age
 * @param ownsFolder whether unused files of other writers in the table's folder are deleted, too
 * @param feeds decides about the rows of a former feed
 * @param sweeps decides about the rows that a complete snapshot lacks
 */
public record TableOptions(
    boolean isCreated,
    boolean isEvolved,
    Partitioning partitioning,
    Map<String, String> properties,
    int snapshotsMax,
    boolean ownsFolder,
    FeedRule feeds,
    SweepRule sweeps) {}
