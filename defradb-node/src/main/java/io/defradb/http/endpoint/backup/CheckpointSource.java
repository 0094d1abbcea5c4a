package io.defradb.http.endpoint.backup;

import io.defradb.acp.Principal;
import io.defradb.backup.BackupHeader;
import java.io.IOException;
import java.io.InputStream;

/** Takes the consistent copies of a node that {@code POST /api/v0/backup/create} sends. */
public interface CheckpointSource {
  /** A copy of the node. Closing releases its files. */
  interface Copy extends AutoCloseable {
    BackupHeader header();

    /** Opens a file of the manifest. */
    InputStream open(String name) throws IOException;

    /** Records that all files were sent. */
    void noteSent();

    @Override
    void close();
  }

  /**
   * Takes a copy.
   *
   * @param withKeys whether the header has the keys of the keyring
   * @param isConfidential whether the response crosses no network unencrypted
   * @throws io.defradb.error.DefraException FORBIDDEN, BUSY, UNSUPPORTED, and failures of the store
   */
  Copy take(Principal caller, boolean withKeys, boolean isConfidential);
}
