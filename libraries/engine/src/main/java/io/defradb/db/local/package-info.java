/**
 * The records that a node keeps for itself and never replicates. {@link
 * io.defradb.db.local.RecordKind} lists them all, with their bounds and lifetimes. The class that
 * owns a kind declares a {@link io.defradb.db.local.LocalTable}, a {@link
 * io.defradb.db.local.GroupedTable} or a {@link io.defradb.db.local.LocalValue} with the types of
 * its keys and values.
 */
@NullMarked
package io.defradb.db.local;

import org.jspecify.annotations.NullMarked;
