package io.defradb.backup;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.db.restore.HistoryGap;
import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Describes one backup. See docs/formats/backup.md.
 *
 * @param time all writes that were acknowledged before it are included
 * @param isRecorded whether the store has this time among its {@link
 *     io.defradb.db.restore.BackupTimes}
 * @param storeId empty if the node did not record one; see {@link #store}
 * @param seq the last entry of the log
 * @param storeFormat the format version of the store
 * @param settings the text of {@code config.yaml} without its secret; empty = none
 * @param abandoned the numbers of the earlier backups with changes that the store has lost since
 */
public record BackupManifest(
    Instant time,
    boolean isRecorded,
    String storeId,
    String feedId,
    long seq,
    int storeFormat,
    boolean isEncrypted,
    BackupKeys keys,
    String settings,
    List<HistoryGap> gaps,
    List<Integer> abandoned,
    List<StoreFile> files) {
  private static final int VERSION = 1;
  private static final Pattern FILE_NAME = Pattern.compile("\\w[\\w.-]{0,63}");
  private static final Pattern DIGEST = Pattern.compile("[0-9a-f]{64}");

  /**
   * A file of the store.
   *
   * @param id equal in two backups only if the contents are equal; empty = unknown
   * @param chunks the SHA-256 of each part of the content, in hex
   */
  public record StoreFile(String name, long size, String id, List<String> chunks) {
    public StoreFile {
      chunks = List.copyOf(chunks);
      if (!FILE_NAME.matcher(name).matches()
          || size < 0
          || !chunks.stream().allMatch(DIGEST.asMatchPredicate())) {
        throw malformed();
      }
    }
  }

  public BackupManifest {
    gaps = List.copyOf(gaps);
    abandoned = List.copyOf(abandoned);
    files = List.copyOf(files);
  }

  /** Returns the ID of the store. A store without one will take its feed's ID at its upgrade. */
  public String store() {
    return storeId.isEmpty() ? feedId : storeId;
  }

  /** Returns whether both backups are known to be of one store, or of its restored copies. */
  public boolean isOfSameStore(BackupManifest other) {
    return store().equals(other.store());
  }

  /**
   * Returns the time after which another copy of the store has not seen the changes of this copy.
   */
  public Instant separationFrom(BackupManifest other) {
    List<Instant> times = new ArrayList<>(List.of(other.time));
    other.gaps.stream()
        .filter(gap -> !gaps.contains(gap))
        .map(HistoryGap::from)
        .forEach(times::add);
    gaps.stream().filter(gap -> !other.gaps.contains(gap)).map(HistoryGap::to).forEach(times::add);
    return Collections.min(times);
  }

  /** Returns the size of the restored files. */
  public long bytes() {
    return files.stream().mapToLong(StoreFile::size).sum();
  }

  BackupManifest with(BackupKeys newKeys, List<Integer> newAbandoned, List<StoreFile> newFiles) {
    return new BackupManifest(
        time,
        isRecorded,
        storeId,
        feedId,
        seq,
        storeFormat,
        isEncrypted,
        newKeys,
        settings,
        gaps,
        newAbandoned,
        newFiles);
  }

  JsonWriter write(JsonWriter json) {
    json.beginObject().name("version").number(VERSION).name("time").string(time.toString());
    json.name("recorded").bool(isRecorded).name("storeId").string(storeId);
    json.name("feedId").string(feedId).name("seq").number(seq);
    json.name("storeFormat").number(storeFormat).name("encrypted").bool(isEncrypted);
    json.name("keys").beginObject();
    keys.fingerprints().forEach((name, fingerprint) -> json.name(name).string(fingerprint));
    json.endObject().name("sealedKeys").string(keys.sealed());
    json.name("settings").string(settings).name("gaps").beginArray();
    gaps.forEach(gap -> json.string(gap.toText()));
    json.endArray().name("abandoned").beginArray();
    abandoned.forEach(number -> json.number((long) number));
    json.endArray().name("files").beginArray();
    for (StoreFile file : files) {
      json.beginObject().name("name").string(file.name).name("size").number(file.size);
      json.name("id").string(file.id).name("chunks").beginArray();
      file.chunks.forEach(json::string);
      json.endArray().endObject();
    }
    return json.endArray().endObject();
  }

  static BackupManifest read(JsonNode json) {
    if (json.path("version").asInt() > VERSION) {
      throw new DefraException(
          ErrorCode.NEWER_STORE, "a newer version of DefraDB has written the backup: upgrade");
    }
    SortedMap<String, String> keys = new TreeMap<>();
    json.path("keys").properties().forEach(key -> keys.put(key.getKey(), key.getValue().asText()));
    List<StoreFile> files = new ArrayList<>();
    for (JsonNode file : json.path("files")) {
      List<String> chunks = new ArrayList<>();
      file.path("chunks").forEach(chunk -> chunks.add(chunk.asText()));
      files.add(
          new StoreFile(
              file.path("name").asText(),
              file.path("size").asLong(),
              file.path("id").asText(),
              chunks));
    }
    try {
      return new BackupManifest(
          Instant.parse(json.path("time").asText()),
          json.path("recorded").asBoolean(),
          json.path("storeId").asText(),
          json.path("feedId").asText(),
          json.path("seq").asLong(),
          json.path("storeFormat").asInt(),
          json.path("encrypted").asBoolean(),
          new BackupKeys(keys, json.path("sealedKeys").asText()),
          json.path("settings").asText(),
          json.path("gaps").valueStream().map(gap -> HistoryGap.parse(gap.asText())).toList(),
          json.path("abandoned").valueStream().map(JsonNode::asInt).toList(),
          files);
    } catch (DateTimeException e) {
      throw malformed();
    }
  }

  private static DefraException malformed() {
    return new DefraException(ErrorCode.CORRUPT, "the manifest of the backup is malformed");
  }
}
