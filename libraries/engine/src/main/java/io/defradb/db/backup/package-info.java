/**
 * Backup and restore: exports and imports documents as JSON (only values) or as an IPLD CAR file
 * (all commits). Entry points: {@link io.defradb.db.backup.BackupExport}, {@link
 * io.defradb.db.backup.BackupImport}, {@link io.defradb.db.backup.LargeImport}, {@link
 * io.defradb.db.backup.HistoryExport} and {@link io.defradb.db.backup.HistoryImport}. The caller
 * opens and closes files.
 */
@NullMarked
package io.defradb.db.backup;

import org.jspecify.annotations.NullMarked;
