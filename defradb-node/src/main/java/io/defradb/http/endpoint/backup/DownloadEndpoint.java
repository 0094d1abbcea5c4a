package io.defradb.http.endpoint.backup;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.db.backup.BackupFile;
import io.defradb.db.backup.Spool;
import io.defradb.document.JsonWriter;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.http.StreamBuffer;
import io.defradb.http.StreamSource;
import io.defradb.json.JsonMembers;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * The HTTP endpoint {@code POST /api/v0/backup/download}, which sends an export to the client. The
 * export is written completely first, so a slow client holds no transaction. The file follows one
 * line of JSON with its size and the warnings.
 */
record DownloadEndpoint(Transfers transfers) implements Endpoint {
  @Override
  public Operation operation() {
    return Operation.guarded(
            Permission.BACKUP_EXPORT,
            Method.POST,
            "/backup/download",
            "backup_download",
            "backup",
            "Export documents to the client")
        .jsonBody(BackupRequestBody.SHAPE)
        .answers(CreateBackupEndpoint.BINARY, CreateBackupEndpoint.BINARY_SCHEMA);
  }

  @Override
  public boolean alwaysStreams() {
    return true;
  }

  @Override
  public Response handle(HttpCall call) {
    JsonMembers body = BackupRequestBody.read(call);
    return call.transact(
        true,
        transaction -> {
          try {
            return write(ExportContent.of(transaction, call.principal(), body), transfers.create());
          } catch (IOException failure) {
            throw BackupFile.failed("failed to write file", "write", BackupFile.STREAM, failure);
          }
        });
  }

  private static Response write(BackupFile.Content content, Spool spool) throws IOException {
    try {
      var out = new BufferedOutputStream(spool, 1 << 16);
      List<String> warnings = content.write(out).report(BackupFile.STREAM);
      out.flush();
      JsonWriter head = new JsonWriter().beginObject().name("bytes").number(spool.size());
      return Response.stream(
          CreateBackupEndpoint.BINARY,
          new Download(WarningResponses.add(head, warnings).endObject(), spool));
    } catch (IOException | RuntimeException | Error failure) {
      spool.close();
      throw failure;
    }
  }

  private static final class Download implements StreamSource {
    private final JsonWriter head;
    private final Spool spool;
    private final InputStream in;
    private final byte[] buffer = new byte[StreamBuffer.FULL_BYTES];

    Download(JsonWriter head, Spool spool) {
      this.head = head;
      this.spool = spool;
      this.in = spool.open();
    }

    @Override
    public boolean hasEnd() {
      return true;
    }

    /** Returns true, because all data were read when the request was admitted. */
    @Override
    public boolean outlivesToken() {
      return true;
    }

    @Override
    public Progress pull(StreamBuffer out) {
      if (head.length() > 0) {
        out.write(head).write("\n");
      }
      try {
        int count = in.readNBytes(buffer, 0, buffer.length);
        out.write(buffer, 0, count);
        return count < buffer.length ? Progress.END : Progress.MORE;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void close() {
      spool.close();
    }
  }
}
