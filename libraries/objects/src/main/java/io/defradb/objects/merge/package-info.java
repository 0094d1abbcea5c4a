/**
 * Combines versions of the nested values of typed collections. It works on stored values, so every
 * version of a class gets the same result.
 */
@NullMarked
package io.defradb.objects.merge;

import org.jspecify.annotations.NullMarked;
