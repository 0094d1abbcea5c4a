/**
 * The operators of query filters, such as {@code _eq}, and the compilation of filters into
 * predicates. Each operator is one class. Entry points: {@link
 * io.defradb.query.filter.FilterOperators}, {@link io.defradb.query.filter.FieldTests} and {@link
 * io.defradb.query.filter.FilterTests}. They work on values and field kinds, without documents,
 * rows, plans or I/O.
 */
@NullMarked
package io.defradb.query.filter;

import org.jspecify.annotations.NullMarked;
