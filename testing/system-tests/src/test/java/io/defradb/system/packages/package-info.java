/** The packages that contain a Java runtime, as users without Java run them. */
@NullMarked
package io.defradb.system.packages;

import org.jspecify.annotations.NullMarked;
