/**
 * Reads and writes the files of {@code defradb client import} and {@code export}, one row at a
 * time. The entry points are {@link io.defradb.cli.rows.RowSource} and {@link
 * io.defradb.cli.rows.RowSink}. Only this package uses FastCSV.
 */
@NullMarked
package io.defradb.cli.rows;

import org.jspecify.annotations.NullMarked;
