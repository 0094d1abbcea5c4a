/**
 * The query planner, which compiles a parsed request, and the immutable records of its query plans:
 * nodes, expressions and outputs. A plan can be cached and run many times, by many threads; it is
 * valid for one generation of the catalog. Planning reads no documents.
 */
@NullMarked
package io.defradb.query.plan;

import org.jspecify.annotations.NullMarked;
