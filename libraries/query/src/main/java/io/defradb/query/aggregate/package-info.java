/**
 * The aggregate functions of the query language, such as {@code _sum}, and their registry, {@link
 * io.defradb.query.aggregate.AggregateFunctions}. Each function is one class. They work on plain
 * values, without I/O.
 */
@NullMarked
package io.defradb.query.aggregate;

import org.jspecify.annotations.NullMarked;
