package io.defradb.db.ingest;

import io.defradb.acp.Principal;
import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.db.ingest.ClientResult.Applied;
import io.defradb.db.ingest.ClientResult.Rejected;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Sha256;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Stores the last batch of one client, as {@code docs/formats/keys.md} describes. Clients are
 * spread over 4,096 buckets by a hash. A full bucket drops a client, so the number of receipts is
 * bounded without a counter that all registrations would share.
 */
final class ClientReceipts {
  static final int BUCKET_CLIENTS_MAX = 32;

  private static final int OWNER_FROM = 2;
  private static final int OWNER_TO = 16;

  /** Messages can contain values, which an erasure would miss here, so they are not stored. */
  private static final String REPEATED = "the operation was rejected when it was first sent";

  /** A batch that was applied, with the time in milliseconds since 1970. */
  record Receipt(long millis, long number, Bytes digest, List<ClientResult> results) {}

  private final LocalState local;
  private final byte[] bucket;
  private final byte[] key;

  ClientReceipts(LocalState local, Principal principal, String client) {
    this.local = local;
    this.key = key(principal, client);
    this.bucket = new byte[] {key[0], key[1]};
  }

  /** Returns the key of a client. It begins with the bucket and a hash of the principal. */
  static byte[] key(Principal principal, String client) {
    byte[] key = Sha256.hash(new ByteSink().text(principal.did()).text(client).toBytes());
    key[0] &= 0x0f;
    byte[] owner = Sha256.hash(new ByteSink().text(principal.did()).toBytes());
    System.arraycopy(owner, OWNER_FROM, key, OWNER_FROM, OWNER_TO - OWNER_FROM);
    return key;
  }

  @Nullable Receipt find() {
    byte[] stored = local.get(Space.CLIENT_RECEIPT, key);
    if (stored == null) {
      return null;
    }
    var in = new ByteSource(stored);
    return new Receipt(in.varint(), in.varint(), in.prefixed(), in.list(ClientReceipts::result));
  }

  /**
   * Makes room for a new client. The principals with the most clients in the bucket lose the one
   * that has been idle longest, so a caller that registers many clients displaces its own.
   */
  void evictIfFull() {
    List<LocalState.Entry> entries = local.list(Space.CLIENT_RECEIPT, bucket);
    if (entries.size() < BUCKET_CLIENTS_MAX) {
      return;
    }
    Map<Bytes, Integer> counts = new HashMap<>(Map.of(owner(key), 1));
    entries.forEach(entry -> counts.merge(owner(entry.key()), 1, Integer::sum));
    int most = Collections.max(counts.values());
    entries.stream()
        .filter(entry -> counts.getOrDefault(owner(entry.key()), 0) == most)
        .min(Comparator.comparingLong(entry -> new ByteSource(entry.value()).varint()))
        .ifPresent(oldest -> local.delete(Space.CLIENT_RECEIPT, oldest.key()));
  }

  private static Bytes owner(byte[] key) {
    return Bytes.wrap(Arrays.copyOfRange(key, OWNER_FROM, OWNER_TO));
  }

  void put(ClientBatch batch, List<ClientResult> results, Instant time) {
    var out = new ByteSink().varint(time.toEpochMilli()).varint(batch.number());
    out.prefixed(batch.digest()).varint(results.size());
    for (ClientResult result : results) {
      if (result instanceof Applied applied) {
        out.bool(true).text(applied.docId()).varint(applied.conflicts().size());
        applied.conflicts().forEach(out::text);
      } else {
        out.bool(false).text(((Rejected) result).code());
      }
    }
    local.put(Space.CLIENT_RECEIPT, key, out.toBytes());
  }

  private static ClientResult result(ByteSource in) {
    return in.bool()
        ? new Applied(in.text(), in.list(ByteSource::text))
        : new Rejected(in.text(), REPEATED);
  }
}
