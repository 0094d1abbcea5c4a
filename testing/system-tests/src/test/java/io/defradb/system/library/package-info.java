/** The libraries as projects outside of this build use them. */
@NullMarked
package io.defradb.system.library;

import org.jspecify.annotations.NullMarked;
