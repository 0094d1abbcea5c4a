package io.defradb.lake;

import io.defradb.connect.consumer.SweepRule;
import java.time.Duration;
import java.util.Set;

/**
 * The settings of the data lake's writer.
 *
 * @param rowsMax number of rows of a partition after which a file is written
 * @param interval time after which files are written in any case
 * @param acceptsLoss whether the writer continues past records that are lost or unreadable
 * @param newColumns the fields, as {@code Collection.field}, that get a column for each encoding
 */
record WriterOptions(
    long rowsMax,
    Duration interval,
    boolean acceptsLoss,
    SweepRule sweeps,
    Set<String> newColumns) {}
