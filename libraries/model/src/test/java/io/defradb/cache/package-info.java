/** Tests of the bounded caches. */
@NullMarked
package io.defradb.cache;

import org.jspecify.annotations.NullMarked;
