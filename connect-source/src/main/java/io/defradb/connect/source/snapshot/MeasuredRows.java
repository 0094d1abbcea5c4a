package io.defradb.connect.source.snapshot;

import com.fasterxml.jackson.core.JsonParser;
import io.defradb.client.ImageReader;
import io.defradb.connect.source.record.RowReader;
import java.io.IOException;
import org.apache.kafka.connect.data.Struct;

/**
 * Parses the documents of a Kafka source snapshot into Connect structs and counts their JSON bytes,
 * so that large documents are sent in smaller batches. Not thread-safe.
 */
public final class MeasuredRows implements ImageReader<Struct> {
  private final RowReader rows;
  private long bytes;

  public MeasuredRows(RowReader rows) {
    this.rows = rows;
  }

  @Override
  public Struct read(String schemaVersionId, JsonParser json) throws IOException {
    long begin = json.currentLocation().getByteOffset();
    Struct row = rows.read(schemaVersionId, json);
    bytes += json.currentLocation().getByteOffset() - begin;
    return row;
  }

  long bytes() {
    return bytes;
  }

  /** Returns the number of bytes that were read since the last call. */
  long takeBytes() {
    long taken = bytes;
    bytes = 0;
    return taken;
  }
}
