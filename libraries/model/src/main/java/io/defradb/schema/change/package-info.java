/**
 * Applies schema patches, settings patches, activations, migrations and imports to existing
 * collection versions. The classes are {@link io.defradb.schema.change.SchemaChange}, {@link
 * io.defradb.schema.change.AddedRelations}, {@link io.defradb.schema.change.CollectionChange},
 * {@link io.defradb.schema.change.Activation}, {@link io.defradb.schema.change.Migration} and
 * {@link io.defradb.schema.change.DescribedVersions}. They take the existing versions and return
 * those to store, without I/O.
 */
@NullMarked
package io.defradb.schema.change;

import org.jspecify.annotations.NullMarked;
