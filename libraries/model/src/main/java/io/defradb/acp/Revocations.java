package io.defradb.acp;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.nio.ByteBuffer;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Encodes the revocations of a relationship: format u8, (replica ID i64, count i64)*. */
final class Revocations {
  private static final int FORMAT = 1;
  private static final int PAIR_BYTES = 2 * Long.BYTES;

  private Revocations() {}

  static byte[] encode(RelationshipState state) {
    ByteBuffer out =
        ByteBuffer.allocate(1 + PAIR_BYTES * state.revocations().size()).put((byte) FORMAT);
    state.revocations().forEach((replica, count) -> out.putLong(replica).putLong(count));
    return out.array();
  }

  /** Returns the state without a grant. {@code record} is {@code null} if nothing is stored. */
  static RelationshipState decode(byte @Nullable [] record) {
    if (record == null) {
      return RelationshipState.ABSENT;
    }
    if (record.length % PAIR_BYTES != 1 || record[0] != FORMAT) {
      throw new DefraException(ErrorCode.CORRUPT, "a record of revocations can not be read");
    }
    ByteBuffer in = ByteBuffer.wrap(record).position(1);
    SortedMap<Long, Long> counts = new TreeMap<>();
    while (in.hasRemaining()) {
      counts.put(in.getLong(), in.getLong());
    }
    return new RelationshipState(counts, false);
  }
}
