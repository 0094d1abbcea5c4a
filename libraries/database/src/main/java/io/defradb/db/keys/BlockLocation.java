package io.defradb.db.keys;

import io.defradb.multiformats.Cid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The storage location of a content-addressed block: the sequence number of the change log entry
 * that holds it, and its position among that entry's blocks. Stored unencrypted, because it reveals
 * only the order of the log.
 *
 * <pre>
 * cid    digest 32 -> (seq varint | place varint)+: one for each owner, the newest first
 * cid    00        -> seq varint | 00: the last entry whose blocks are in the column family
 * </pre>
 */
public record BlockLocation(long seq, int place) {

  /** Returns the key of a block's location. */
  public static byte[] key(Cid cid) {
    return cid.digest().unsafeArray();
  }

  public byte[] encode() {
    return new Varints.Out(10).varint(seq).varint(place).toBytes();
  }

  /** Encodes the locations of a block that several documents have stored. */
  public static byte[] encode(Collection<BlockLocation> locations) {
    var out = new Varints.Out(10);
    locations.stream()
        .distinct()
        .sorted(Comparator.comparingLong(BlockLocation::seq).reversed())
        .forEach(location -> out.varint(location.seq).varint(location.place));
    return out.toBytes();
  }

  /** Decodes all locations of a block into a new list, which is empty for {@code null}. */
  public static List<BlockLocation> decodeAll(byte @Nullable [] stored) {
    List<BlockLocation> locations = new ArrayList<>();
    if (stored != null) {
      for (var in = new Varints.In(stored, 0); in.at() < stored.length; ) {
        locations.add(new BlockLocation(in.varint(), in.small()));
      }
    }
    return locations;
  }

  /** Decodes the newest location of a block. Throws CORRUPT. */
  public static BlockLocation decode(byte[] stored) {
    var in = new Varints.In(stored, 0);
    return new BlockLocation(in.varint(), in.small());
  }
}
