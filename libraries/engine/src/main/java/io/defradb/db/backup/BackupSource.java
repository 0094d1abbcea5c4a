package io.defradb.db.backup;

import java.io.IOException;
import java.io.InputStream;

/**
 * Supplies the content of a database backup as an input stream that an import can open repeatedly.
 * Every call opens it at its beginning.
 */
@FunctionalInterface
public interface BackupSource {
  InputStream open() throws IOException;
}
