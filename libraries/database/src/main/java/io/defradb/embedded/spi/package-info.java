/**
 * The interface by which the embedded database finds the replication module. Applications do not
 * use it.
 */
@NullMarked
package io.defradb.embedded.spi;

import org.jspecify.annotations.NullMarked;
