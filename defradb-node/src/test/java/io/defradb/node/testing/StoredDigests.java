package io.defradb.node.testing;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.multiformats.Cid;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Searches files for the digests of blocks, with which a guess of a value could be tested. */
public final class StoredDigests {
  /** A sorted table omits the first bytes of a key, and a fingerprint has only the first half. */
  private static final int SEARCHED_AT = 8;

  private final Map<Long, Cid> blocks = new HashMap<>();

  /** Takes the blocks from the members {@code cid} of a response. */
  public StoredDigests(JsonNode commits) {
    for (String text : commits.findValuesAsText("cid")) {
      Cid cid = Cid.fromText(text);
      blocks.put(ByteBuffer.wrap(cid.digest().toArray()).getLong(SEARCHED_AT), cid);
    }
  }

  public int size() {
    return blocks.size();
  }

  /** Returns the blocks whose digests occur in a file below the folder of a stopped node. */
  public Set<Cid> foundIn(Path folder) throws IOException {
    Set<Cid> found = new HashSet<>();
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
        for (int at = 0; at + Long.BYTES <= bytes.limit(); at++) {
          Cid block = blocks.get(bytes.getLong(at));
          if (block != null) {
            found.add(block);
          }
        }
      }
    }
    return found;
  }
}
