/**
 * Query execution by pull-based operators, which read documents and commits of one transaction.
 * {@link io.defradb.query.operator.ExecutionContext} is the entry point. Closing an operator closes
 * every cursor below it. {@link io.defradb.query.operator.QueryLimits} bounds the memory of sorts,
 * groups and joins.
 */
@NullMarked
package io.defradb.query.operator;

import org.jspecify.annotations.NullMarked;
