/**
 * Shares the work of a write or a scan with idle cores, through {@link
 * io.defradb.db.parallel.IdleCoreExecutor}.
 */
@NullMarked
package io.defradb.db.parallel;

import org.jspecify.annotations.NullMarked;
