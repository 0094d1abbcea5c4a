package io.defradb.http.endpoint.backup;

import io.defradb.acp.Principal;
import io.defradb.db.backup.Spool;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.random.RandomGenerator;

/**
 * Keeps the temporary files of exports that pass through clients. An upload belongs to its caller,
 * and waits until it is imported or abandoned. Thread-safe.
 */
public final class Transfers implements AutoCloseable {
  /** The time after which an upload without a new part is abandoned. */
  private static final Duration IDLE_MAX = Duration.ofMinutes(10);

  private static final int UPLOADS_MAX = 16;
  private static final int ID_CHARS_MAX = 64;

  private final Path root;
  private final InstantSource clock;
  private final RandomGenerator random;
  private final Map<Key, Upload> uploads = new HashMap<>();

  private record Key(Principal caller, String id) {}

  private record Upload(Spool spool, Instant used) {}

  /**
   * Creates an empty set.
   *
   * @param root the folder of the files; if it is missing, that of the system is used
   * @param random a cryptographic source
   */
  public Transfers(Path root, InstantSource clock, RandomGenerator random) {
    this.root = root;
    this.clock = clock;
    this.random = random;
  }

  /** Creates a file that the caller must close. */
  Spool create() throws IOException {
    boolean isUsable = Files.isDirectory(root) && Files.isWritable(root);
    return new Spool(isUsable ? root : Path.of(System.getProperty("java.io.tmpdir")), random);
  }

  /**
   * Adds a part to an upload. Offset 0 begins one, and any failure ends it.
   *
   * @throws DefraException INVALID_ARGUMENT, BUSY
   */
  synchronized void append(Principal caller, String id, long offset, byte[] part)
      throws IOException {
    var key = new Key(caller, id);
    Spool spool = offset == 0 && !uploads.containsKey(key) ? begin(id) : take(caller, id);
    try {
      if (offset != spool.size()) {
        throw new DefraException(
            ErrorCode.INVALID_ARGUMENT,
            "the part does not continue the upload",
            "Expected",
            spool.size());
      }
      spool.write(part);
      uploads.put(key, new Upload(spool, clock.instant()));
    } catch (IOException | RuntimeException failure) {
      spool.close();
      throw failure;
    }
  }

  private Spool begin(String id) throws IOException {
    if (id.isEmpty() || id.length() > ID_CHARS_MAX) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "an upload needs an id of 1 to 64 characters");
    }
    if (uploads.size() >= UPLOADS_MAX) {
      throw new DefraException(ErrorCode.BUSY, "too many uploads are open", "Max", UPLOADS_MAX);
    }
    return create();
  }

  /** Ends an upload, and returns its file, which the caller must close. */
  synchronized Spool take(Principal caller, String id) {
    Upload upload = uploads.remove(new Key(caller, id));
    if (upload == null) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "the upload is unknown, or has expired: repeat the import");
    }
    return upload.spool;
  }

  /** Deletes the abandoned uploads. Call it regularly. */
  public void expire() {
    deleteUsedBefore(clock.instant().minus(IDLE_MAX));
  }

  @Override
  public void close() {
    deleteUsedBefore(Instant.MAX);
  }

  private synchronized void deleteUsedBefore(Instant limit) {
    for (Key key : List.copyOf(uploads.keySet())) {
      if (Objects.requireNonNull(uploads.get(key)).used.isBefore(limit)) {
        take(key.caller, key.id).close();
      }
    }
  }
}
