package io.defradb.connect.source.offset;

import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32;

/**
 * Checksums of what decides which documents and values a partition has sent. A part is empty if it
 * is unknown, and has a mark if the events were sent under different conditions.
 *
 * @param documents covers the filter and the lists of DocIDs
 * @param reader covers the connector's identity, if the collection has a policy
 * @param fields covers the lists of fields, the masks, the topic and the form of keys
 */
public record View(String documents, String reader, String fields) {
  public static final View UNKNOWN = new View("", "", "");

  private static final String CHANGED = "changed";

  /** Returns the view with the checksums of these descriptions, which are empty if unknown. */
  public static View of(String documents, String reader, String fields) {
    return new View(checksum(documents), checksum(reader), checksum(fields));
  }

  private static String checksum(String description) {
    var crc = new CRC32();
    crc.update(description.getBytes(StandardCharsets.UTF_8));
    return description.isEmpty() ? "" : Long.toHexString(crc.getValue());
  }

  /** Returns the view of a topic that has events of both views. */
  public View merge(View other) {
    return new View(
        merge(documents, other.documents),
        merge(reader, other.reader),
        merge(fields, other.fields));
  }

  private static String merge(String one, String other) {
    if (one.isEmpty() || other.isEmpty()) {
      return one.isEmpty() ? other : one;
    }
    return one.equals(other) ? one : CHANGED;
  }

  /** Returns whether documents may have entered or left the view without events. */
  public boolean hasChangedDocuments() {
    return documents.equals(CHANGED) || hasChangedReader();
  }

  public boolean hasChangedReader() {
    return reader.equals(CHANGED);
  }

  public boolean hasChangedFields() {
    return fields.equals(CHANGED);
  }

  public View withFieldsOf(View other) {
    return new View(documents, reader, other.fields);
  }

  public String toText() {
    return documents + "/" + reader + "/" + fields;
  }

  public static View parse(String text) {
    String[] parts = text.split("/", -1);
    return parts.length == 3 ? new View(parts[0], parts[1], parts[2]) : UNKNOWN;
  }
}
