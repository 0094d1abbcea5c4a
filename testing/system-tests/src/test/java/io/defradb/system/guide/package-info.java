/** Runs the commands of the guides like a new user. */
@NullMarked
package io.defradb.system.guide;

import org.jspecify.annotations.NullMarked;
