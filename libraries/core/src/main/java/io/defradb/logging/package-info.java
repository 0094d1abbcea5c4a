/**
 * Writes log lines that keep their values under any SLF4J backend. The entry point is {@link
 * io.defradb.logging.Loggers}.
 */
@NullMarked
package io.defradb.logging;

import org.jspecify.annotations.NullMarked;
