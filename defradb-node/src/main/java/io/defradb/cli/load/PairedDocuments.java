package io.defradb.cli.load;

import io.defradb.cli.cell.JsonInput;
import io.defradb.document.JsonText;
import io.defradb.file.DiskMap;
import io.defradb.file.PrivateFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;

/** Stores documents in a temporary file, until the rows that name them are read. */
final class PairedDocuments implements Closeable {
  private final FileChannel file;

  /** Maps a DocID to the offset and length of its JSON. */
  private final DiskMap positions;

  PairedDocuments(long expected) throws IOException {
    this.positions = new DiskMap(2, expected);
    this.file = PrivateFiles.openTemporary();
  }

  /** Adds a document. All documents are added before the first is read. */
  void add(StoredRow document) throws IOException {
    ByteBuffer json = StandardCharsets.UTF_8.encode(JsonInput.print(document.fields()));
    positions.put(Digest.ofDocId(document.docId()), file.position(), json.remaining());
    while (json.hasRemaining()) {
      file.write(json);
    }
  }

  boolean contains(Digest docId) throws IOException {
    return positions.get(docId)[1] > 0;
  }

  StoredRow get(Digest docId) throws IOException {
    long[] at = positions.get(docId);
    byte[] json = Channels.newInputStream(file.position(at[0])).readNBytes((int) at[1]);
    Object fields = JsonText.parse(new String(json, StandardCharsets.UTF_8));
    return new StoredRow(docId.docId(), (Map<?, ?>) Objects.requireNonNull(fields));
  }

  @Override
  public void close() throws IOException {
    try (file) {
      positions.close();
    }
  }
}
