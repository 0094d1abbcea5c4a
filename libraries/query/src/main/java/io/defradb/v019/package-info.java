/**
 * The compatibility layer for clients of DefraDB v0.19: its query semantics, {@code @explain}
 * output, schema JSON, policy syntax and error messages. {@link io.defradb.v019.Dialect} is the
 * entry point.
 */
@NullMarked
package io.defradb.v019;

import org.jspecify.annotations.NullMarked;
