package io.defradb.backup;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.db.restore.BackupTimes;
import io.defradb.document.JsonWriter;
import io.defradb.json.JsonTrees;
import io.defradb.multiformats.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Collectors;

/**
 * The first line of a node's response to a request for a backup. The contents of the files that the
 * client lacks follow it, in the order of the manifest.
 *
 * @param manifest without chunks
 * @param keys empty unless they were requested
 * @param restoredFrom by feed ID, the last entry of that feed that the store has
 */
public record BackupHeader(
    BackupManifest manifest,
    SortedMap<String, Bytes> keys,
    Map<String, Long> restoredFrom,
    BackupTimes backups) {
  private static final int BYTES_MAX = 64 << 20;

  /** Returns the line with its end. */
  public byte[] encode() {
    JsonWriter json = manifest.write(new JsonWriter().beginObject().name("manifest"));
    json.name("restoredFrom").beginObject();
    restoredFrom.forEach((feedId, seq) -> json.name(feedId).number((long) seq));
    json.endObject().name("backups").string(backups.toText());
    byte[] text = BackupKeys.write(json.name("keys"), keys).endObject().toBytes();
    return ByteBuffer.allocate(text.length + 1).put(text).put((byte) '\n').array();
  }

  static BackupHeader read(InputStream in) throws IOException {
    var line = new ByteArrayOutputStream();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0 || line.size() == BYTES_MAX) {
        throw new EOFException("the response does not begin with a manifest");
      }
      line.write(next);
    }
    JsonNode json = JsonTrees.parse(line.toByteArray());
    return new BackupHeader(
        BackupManifest.read(json.path("manifest")),
        BackupKeys.read(json.path("keys")),
        json.path("restoredFrom")
            .propertyStream()
            .collect(Collectors.toMap(Map.Entry::getKey, it -> it.getValue().asLong())),
        BackupTimes.parse(json.path("backups").asText()));
  }

  /**
   * Returns whether an earlier backup of the store has a state that the store does not continue.
   */
  boolean abandons(BackupManifest earlier) {
    return earlier.seq() > restoredFrom.getOrDefault(earlier.feedId(), manifest.seq())
        || (earlier.isRecorded() && backups.lacks(earlier.time()))
        || !manifest.gaps().containsAll(earlier.gaps()) // it is of another restored copy
        || (!earlier.feedId().equals(manifest.feedId())
            && manifest.gaps().stream()
                .anyMatch(gap -> gap.contains(earlier.feedId(), earlier.time())));
  }

  /** Does not show the keys. */
  @Override
  public String toString() {
    return "BackupHeader[seq=" + manifest.seq() + "]";
  }
}
