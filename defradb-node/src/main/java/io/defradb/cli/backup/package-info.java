/**
 * The CLI commands that create, list, verify and restore complete backups. The entry point is
 * {@link io.defradb.cli.backup.BackupGroup}.
 */
@NullMarked
package io.defradb.cli.backup;

import org.jspecify.annotations.NullMarked;
