/**
 * Rows without their values, and their order. {@link io.defradb.compare.row.SortedRows} sorts any
 * number of them in bounded memory.
 */
@NullMarked
package io.defradb.compare.row;

import org.jspecify.annotations.NullMarked;
