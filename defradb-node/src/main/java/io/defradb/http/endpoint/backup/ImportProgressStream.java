package io.defradb.http.endpoint.backup;

import io.defradb.db.backup.BackupFile;
import io.defradb.db.backup.BatchedImport;
import io.defradb.db.backup.LargeImport;
import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.http.StreamBuffer;
import io.defradb.http.StreamSource;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Runs a large backup import batch by batch and streams its progress to the HTTP client as
 * server-sent events. A batch is imported each time the client has received the event of the
 * previous one. The last event has {@code done} or {@code error}; if the client disconnects, the
 * import is abandoned.
 */
final class ImportProgressStream implements StreamSource {
  private final LargeImport batches;
  private final BackupFile file;

  ImportProgressStream(LargeImport batches, BackupFile file) {
    this.batches = batches;
    this.file = file;
  }

  @Override
  public boolean hasEnd() {
    return true;
  }

  @Override
  public boolean outlivesToken() {
    return true;
  }

  @Override
  public Progress pull(StreamBuffer out) {
    JsonWriter event;
    boolean isDone;
    try {
      isDone = !batches.step();
      event = (isDone ? result(batches, file) : json(batches.progress())).name("done").bool(isDone);
    } catch (DefraException refused) {
      isDone = true;
      event = json(batches.progress()).name("error").string(refused.getMessage());
    } catch (IOException failure) {
      isDone = true;
      String message = file.unreadable(failure).getMessage();
      event = json(batches.progress()).name("error").string(message);
    }
    out.write("data: ").write(event.endObject()).write("\n\n");
    return isDone ? Progress.END : Progress.MORE;
  }

  /** Writes the result of a complete import as an object that is still open. */
  static JsonWriter result(LargeImport batches, BackupFile file) {
    return WarningResponses.add(json(batches.progress()), batches.warnings().report(file.path()));
  }

  /** Writes the progress as an object that is still open. */
  private static JsonWriter json(BatchedImport.Progress progress) {
    return new JsonWriter()
        .beginObject()
        .name("documents")
        .number(progress.documents())
        .name("existing")
        .number(progress.existing())
        .name("total")
        .number(progress.total());
  }

  @Override
  public void close() {
    try {
      batches.close();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    } finally {
      file.release();
    }
  }
}
