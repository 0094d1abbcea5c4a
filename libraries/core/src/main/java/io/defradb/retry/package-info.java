/** The delays between failed attempts, for all modules. */
@NullMarked
package io.defradb.retry;

import org.jspecify.annotations.NullMarked;
