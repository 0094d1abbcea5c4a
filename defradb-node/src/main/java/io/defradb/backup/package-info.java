/**
 * The format of complete backups, and the targets that store them. It knows files, but no
 * documents. The entry point is {@link io.defradb.backup.BackupRepository}.
 */
@NullMarked
package io.defradb.backup;

import org.jspecify.annotations.NullMarked;
