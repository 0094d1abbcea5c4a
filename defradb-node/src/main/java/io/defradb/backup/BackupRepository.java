package io.defradb.backup;

import io.defradb.db.upgrade.StoreFormat;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.file.PrivateFiles;
import io.defradb.json.JsonTrees;
import io.defradb.multiformats.Sha256;
import io.defradb.storage.rocksdb.FormatFile;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the backups in a target. The files of all backups are stored as shared chunks, which are
 * named by their digests. A backup exists once its manifest is stored. For one thread.
 */
public record BackupRepository(BackupTarget target) {
  static final String MANIFESTS = "backups";
  static final String CHUNKS = "chunks";
  static final int CHUNK_BYTES = 8 << 20;

  private static final Pattern MANIFEST =
      Pattern.compile(MANIFESTS + "/(\\d{8})-[0-9a-f]{16}\\.json");
  private static final Pattern CHUNK = Pattern.compile(CHUNKS + "/[0-9a-f]{64}");

  /**
   * A stored backup.
   *
   * @param number counts the backups of the target from 1
   * @param name of the manifest's object
   */
  public record Backup(int number, String name, BackupManifest manifest) {}

  static boolean isObject(String name) {
    return MANIFEST.matcher(name).matches() || CHUNK.matcher(name).matches();
  }

  static String digest(byte[] content) {
    return HexFormat.of().formatHex(Sha256.hash(content));
  }

  static String chunkName(String digest) {
    return CHUNKS + "/" + digest;
  }

  static String manifestName(int number, byte[] content) {
    String digest = digest(content).substring(0, 16);
    return String.format(Locale.ROOT, "%s/%08d-%s.json", MANIFESTS, number, digest);
  }

  /** Returns the names of the manifests by the numbers of their backups. */
  public TreeMap<Integer, String> names() throws IOException {
    TreeMap<Integer, String> names = new TreeMap<>();
    for (BackupTarget.Item item : target.list(MANIFESTS)) {
      Matcher name = MANIFEST.matcher(item.name());
      if (name.matches()) {
        names.put(Integer.valueOf(name.group(1)), item.name());
      }
    }
    return names;
  }

  /** Returns whether another manifest has the number of the manifest with this name. */
  boolean hasRival(String name) throws IOException {
    String prefix = name.substring(0, name.indexOf('-') + 1);
    return target.list(MANIFESTS).stream()
        .map(BackupTarget.Item::name)
        .anyMatch(
            it -> it.startsWith(prefix) && !it.equals(name) && MANIFEST.matcher(it).matches());
  }

  /**
   * Returns the greatest number among the backups that the target hides, which can return; 0 =
   * none. The target warns of them.
   */
  public int checkHidden() throws IOException {
    return target.hidden(MANIFESTS).stream()
        .map(MANIFEST::matcher)
        .filter(Matcher::matches)
        .mapToInt(name -> Integer.parseInt(name.group(1)))
        .max()
        .orElse(0);
  }

  /**
   * Returns all backups, the oldest first.
   *
   * @param onDamage receives the error of each damaged manifest, which is skipped
   */
  public List<Backup> all(Consumer<DefraException> onDamage) throws IOException {
    List<Backup> backups = new ArrayList<>();
    for (Map.Entry<Integer, String> name : names().entrySet()) {
      try {
        backups.add(read(name.getKey(), name.getValue()));
      } catch (DefraException damage) {
        if (damage.code() != ErrorCode.CORRUPT) {
          throw damage;
        }
        onDamage.accept(damage);
      }
    }
    return backups;
  }

  /**
   * Returns a backup.
   *
   * @param number 0 = the newest
   * @throws DefraException INVALID_ARGUMENT if it does not exist; CORRUPT
   */
  public Backup get(int number) throws IOException {
    TreeMap<Integer, String> names = names();
    if (names.isEmpty()) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, "the target has no complete backup");
    }
    int wanted = number == 0 ? names.lastKey() : number;
    String name = names.get(wanted);
    if (name == null) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "the target has no such backup", "Backups", names.keySet());
    }
    return read(wanted, name);
  }

  private Backup read(int number, String name) throws IOException {
    byte[] content = target.get(name);
    if (!manifestName(number, content).equals(name)) {
      throw damaged("damaged", name);
    }
    return new Backup(number, name, BackupManifest.read(JsonTrees.parse(content)));
  }

  /** Returns the stored chunks by their digests. */
  Map<String, BackupTarget.Item> chunks() throws IOException {
    Map<String, BackupTarget.Item> chunks = new HashMap<>();
    for (BackupTarget.Item item : target.list(CHUNKS)) {
      if (CHUNK.matcher(item.name()).matches()) {
        chunks.put(item.name().substring(CHUNKS.length() + 1), item);
      }
    }
    return chunks;
  }

  /**
   * Writes the store of a backup into an empty folder, and checks the digest of every chunk. The
   * store can then be opened with the node's keys.
   *
   * @param progress receives the size of each written chunk
   * @throws DefraException CORRUPT; NEWER_STORE
   */
  public void extract(BackupManifest manifest, Path folder, LongConsumer progress)
      throws IOException {
    StoreFormat.CURRENT.requireReadable(manifest.storeFormat());
    PrivateFiles.makeFolder(folder);
    for (BackupManifest.StoreFile file : manifest.files()) {
      Path path = Files.createFile(folder.resolve(file.name()), PrivateFiles.file());
      try (OutputStream out = Files.newOutputStream(path)) {
        for (String digest : file.chunks()) {
          byte[] chunk = chunk(digest);
          out.write(chunk);
          progress.accept(chunk.length);
        }
      }
    }
    FormatFile.write(folder, manifest.storeFormat());
  }

  private byte[] chunk(String digest) throws IOException {
    try {
      byte[] content = target.get(chunkName(digest));
      if (!digest(content).equals(digest)) {
        throw damaged("damaged", chunkName(digest));
      }
      return content;
    } catch (NoSuchFileException e) {
      throw damaged("missing", chunkName(digest));
    }
  }

  private static DefraException damaged(String how, String name) {
    return new DefraException(ErrorCode.CORRUPT, "a file of the backup is " + how, "File", name);
  }
}
