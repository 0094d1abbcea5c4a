/** The annotation that separates the public API from the internal classes. */
@NullMarked
package io.defradb.api;

import org.jspecify.annotations.NullMarked;
