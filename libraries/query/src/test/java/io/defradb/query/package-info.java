/** Tests of queries with simple implementations of the database's interfaces. */
@NullMarked
package io.defradb.query;

import org.jspecify.annotations.NullMarked;
