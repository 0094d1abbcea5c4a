/**
 * The settings of the Iceberg connector, named like those of Iceberg's own sink. The entry point is
 * {@link io.defradb.connect.iceberg.settings.IcebergSettings}.
 */
@NullMarked
package io.defradb.connect.iceberg.settings;

import org.jspecify.annotations.NullMarked;
