/** Bounded in-memory caches. */
@NullMarked
package io.defradb.cache;

import org.jspecify.annotations.NullMarked;
