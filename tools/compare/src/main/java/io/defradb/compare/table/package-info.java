/**
 * Reads the copies of collections. {@link io.defradb.compare.table.LakeTable} is the interface that
 * each kind of table implements.
 */
@NullMarked
package io.defradb.compare.table;

import org.jspecify.annotations.NullMarked;
