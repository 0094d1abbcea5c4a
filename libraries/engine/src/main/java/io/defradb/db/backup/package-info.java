/**
 * Backup and restore: exports and imports documents as JSON, as commits in an IPLD CAR file, or as
 * JSON that carries such a file. Entry points: {@link io.defradb.db.backup.BackupExport}, {@link
 * io.defradb.db.backup.BackupImport}, {@link io.defradb.db.backup.LargeImport} and {@link
 * io.defradb.db.backup.HistoryImport}. The caller opens and closes files.
 */
@NullMarked
package io.defradb.db.backup;

import org.jspecify.annotations.NullMarked;
