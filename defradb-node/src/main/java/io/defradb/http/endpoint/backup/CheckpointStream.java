package io.defradb.http.endpoint.backup;

import io.defradb.backup.BackupManifest;
import io.defradb.http.StreamBuffer;
import io.defradb.http.StreamSource;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Iterator;
import java.util.Set;

/** Sends the header of a copy of the node, and then the files that the client lacks. */
final class CheckpointStream implements StreamSource {
  private final CheckpointSource.Copy copy;
  private final Iterator<BackupManifest.StoreFile> files;
  private final byte[] buffer = new byte[2 * StreamBuffer.FULL_BYTES];
  private InputStream current;

  /**
   * Creates a stream that owns {@code copy}.
   *
   * @param known the IDs of the files to omit
   */
  CheckpointStream(CheckpointSource.Copy copy, Set<String> known) {
    this.copy = copy;
    this.files =
        copy.header().manifest().files().stream()
            .filter(file -> !known.contains(file.id()))
            .iterator();
    this.current = new ByteArrayInputStream(copy.header().encode());
  }

  @Override
  public boolean hasEnd() {
    return true;
  }

  /** Returns true, because all data are from the moment at which the request was admitted. */
  @Override
  public boolean outlivesToken() {
    return true;
  }

  @Override
  public Progress pull(StreamBuffer out) {
    try {
      int count = current.read(buffer);
      while (count < 0) {
        if (!files.hasNext()) {
          copy.noteSent();
          return Progress.END;
        }
        current.close();
        current = copy.open(files.next().name());
        count = current.read(buffer);
      }
      out.write(buffer, 0, count);
      return Progress.MORE;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    try (copy) {
      current.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
