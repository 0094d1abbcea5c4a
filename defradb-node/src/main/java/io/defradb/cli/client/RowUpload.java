package io.defradb.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.load.RepeatCheck;
import io.defradb.cli.rows.RejectFile;
import io.defradb.cli.rows.Row;
import io.defradb.client.NodeAnswer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Sends the documents of an import in batches. The node stores a batch completely or not at all, so
 * a rejected batch is sent again in parts, until only the rows at fault remain.
 */
final class RowUpload {
  private static final int BATCH_ROWS_MAX = 1_000;
  private static final int BATCH_BYTES_MAX = 1 << 20;

  /** Matches the position of a rejected document in the node's error message. */
  private static final Pattern PLACE = Pattern.compile("Document: (\\d{1,9}) of \\d+$");

  private final RepeatedRequest request;
  private final RejectFile rejects;
  private final List<Row> rows = new ArrayList<>();
  private final List<byte[]> documents = new ArrayList<>();

  /** The positions of the waiting rows that change a document. */
  private final BitSet changes = new BitSet();

  private long bytes;
  private long changed;
  private long stored;
  private long existing;
  private long missing;

  RowUpload(RepeatedRequest request, RejectFile rejects) {
    this.request = request;
    this.rejects = rejects;
  }

  void add(Row row, byte[] document) throws IOException, InterruptedException {
    rows.add(row);
    documents.add(document);
    bytes += Math.max(document.length, row.length());
    if (rows.size() == BATCH_ROWS_MAX || bytes > BATCH_BYTES_MAX) {
      flush();
    }
  }

  /** Adds a row that changes a stored document. */
  void addChange(Row row, byte[] document) throws IOException, InterruptedException {
    changes.set(rows.size());
    add(row, document);
  }

  /** Counts a row that is not sent, because the node has it. */
  void countExisting() {
    existing++;
  }

  /** Counts a row that is not sent, because it has no document to fill. */
  void countMissing() {
    missing++;
  }

  /** Sends the rows that wait. */
  void flush() throws IOException, InterruptedException {
    int size = rows.size();
    for (int from = 0; from < rows.size(); ) {
      int count = Math.min(size, rows.size() - from);
      NodeAnswer answer = request.post(array(documents.subList(from, from + count)));
      if (answer.isSuccess()) {
        JsonNode counts = NodeCall.parse(answer.body());
        long found = counts.path("Existing").asLong();
        long notFound = counts.path("Missing").asLong();
        existing += found;
        missing += notFound;
        stored += count - found - notFound;
        changed += changes.get(from, from + count).cardinality();
        from += count;
        size = 2 * count;
        continue;
      }
      String reason = reasonOfRow(answer);
      if (count == 1) {
        rejects.add(
            rows.get(from++),
            reason.contains(", Different: ") ? reason + RepeatCheck.UPSERT_HINT : reason);
      } else {
        Matcher place = PLACE.matcher(reason);
        int before = place.find() ? Integer.parseInt(place.group(1)) - 1 : count / 2;
        size = Math.max(1, Math.min(before, count - 1));
      }
    }
    rows.clear();
    documents.clear();
    changes.clear();
    bytes = 0;
  }

  /** Returns why the node rejects a document. Throws if other rows would fail in the same way. */
  private static String reasonOfRow(NodeAnswer answer) {
    String reason = NodeCall.errorText(answer);
    boolean isOfRow =
        answer.status() == 413
            || (answer.status() == 400
                && answer.text().startsWith("{\"error\":")
                && !answer.text().contains("\",\"code\":\"") // such requests may succeed later
                && !reason.startsWith("transaction conflict"));
    if (!isOfRow) {
      throw new CommandException(reason);
    }
    return reason;
  }

  private static byte[] array(List<byte[]> documents) {
    var json = new ByteArrayOutputStream();
    for (byte[] document : documents) {
      json.write(json.size() == 0 ? '[' : ',');
      json.writeBytes(document);
    }
    json.write(']');
    return json.toByteArray();
  }

  /** Returns the number of rows that this upload has written. */
  long stored() {
    return stored;
  }

  /** Returns the number of written rows that have changed a document. */
  long changed() {
    return changed;
  }

  /** Returns the number of rows whose documents the node had before. */
  long existing() {
    return existing;
  }

  /** Returns the number of rows that have found no document to fill. */
  long missing() {
    return missing;
  }
}
