/**
 * Maps the fields of documents to the columns of Iceberg tables. {@link
 * io.defradb.connect.iceberg.column.Columns} derives the columns, {@link
 * io.defradb.connect.iceberg.column.StoredEncodings} keeps each column to one encoding, and {@link
 * io.defradb.connect.iceberg.column.RowMapping} converts the values.
 */
@NullMarked
package io.defradb.connect.iceberg.column;

import org.jspecify.annotations.NullMarked;
