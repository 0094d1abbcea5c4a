/**
 * The rules of the architecture: allowed dependencies between packages, and libraries that only one
 * package may use. A violation fails the build.
 */
@NullMarked
package io.defradb.system.rules;

import org.jspecify.annotations.NullMarked;
