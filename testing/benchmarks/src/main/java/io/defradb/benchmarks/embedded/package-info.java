/** Compares the embedded database with SQLite and ObjectBox. */
@NullMarked
package io.defradb.benchmarks.embedded;

import org.jspecify.annotations.NullMarked;
