/** Runs databases and whole peers on a simulated network and clock, for tests. */
@NullMarked
package io.defradb.replication.testing;

import org.jspecify.annotations.NullMarked;
