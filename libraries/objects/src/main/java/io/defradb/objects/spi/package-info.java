/**
 * The operations that typed collections need from an embedded database or a remote node.
 * Applications do not use them.
 */
@NullMarked
package io.defradb.objects.spi;

import org.jspecify.annotations.NullMarked;
