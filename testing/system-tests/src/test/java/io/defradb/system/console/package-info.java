/** Tests the console in a browser. Skipped without one. */
@NullMarked
package io.defradb.system.console;

import org.jspecify.annotations.NullMarked;
