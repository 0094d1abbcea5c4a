/** Databases with peers on an in-memory network, for tests. */
@NullMarked
package io.defradb.replication.testing;

import org.jspecify.annotations.NullMarked;
