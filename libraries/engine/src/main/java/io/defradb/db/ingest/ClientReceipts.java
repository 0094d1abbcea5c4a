package io.defradb.db.ingest;

import io.defradb.acp.Principal;
import io.defradb.db.ingest.ClientResult.Applied;
import io.defradb.db.ingest.ClientResult.Rejected;
import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.RecordKind;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Sha256;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Stores the last batch of one client, as {@code docs/formats/keys.md} describes. Clients are
 * spread over 4,096 buckets by a hash. A full bucket drops a client, so the number of receipts is
 * bounded without a counter that all registrations would share.
 */
final class ClientReceipts {
  static final int BUCKET_CLIENTS_MAX = RecordKind.CLIENT_RECEIPT.max() / 4_096;

  private static final int OWNER_FROM = 2;
  private static final int OWNER_TO = 16;

  /** Messages can contain values, which an erasure would miss here, so they are not stored. */
  private static final String REPEATED = "the operation was rejected when it was first sent";

  /** A batch that was applied, with the time in milliseconds since 1970. */
  record Receipt(long millis, long number, Bytes digest, List<ClientResult> results) {}

  private static final LocalTable<Bytes, Receipt> RECEIPTS =
      LocalTable.of(
          RecordKind.CLIENT_RECEIPT,
          Codec.BYTES,
          new Codec<>(
              ClientReceipts::write,
              in ->
                  new Receipt(
                      in.varint(), in.varint(), in.prefixed(), in.list(ClientReceipts::result))));

  private final LocalState local;
  private final Bytes key;

  ClientReceipts(LocalState local, Principal principal, String client) {
    this.local = local;
    this.key = Bytes.wrap(key(principal, client));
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
    return RECEIPTS.get(local, key).orElse(null);
  }

  /**
   * Makes room for a new client. The principals with the most clients in the bucket lose the one
   * that has been idle longest, so a caller that registers many clients displaces its own.
   */
  void evictIfFull() {
    Set<Map.Entry<Bytes, Receipt>> entries =
        RECEIPTS.startingWith(Codec.BYTES, key.slice(0, OWNER_FROM)).all(local).entrySet();
    if (entries.size() < BUCKET_CLIENTS_MAX) {
      return;
    }
    Map<Bytes, Integer> counts = new HashMap<>(Map.of(owner(key), 1));
    entries.forEach(entry -> counts.merge(owner(entry.getKey()), 1, Integer::sum));
    int most = Collections.max(counts.values());
    entries.stream()
        .filter(entry -> counts.getOrDefault(owner(entry.getKey()), 0) == most)
        .min(Comparator.comparingLong(entry -> entry.getValue().millis))
        .ifPresent(oldest -> RECEIPTS.delete(local, oldest.getKey()));
  }

  private static Bytes owner(Bytes key) {
    return key.slice(OWNER_FROM, OWNER_TO);
  }

  void put(ClientBatch batch, List<ClientResult> results, Instant time) {
    RECEIPTS.put(
        local, key, new Receipt(time.toEpochMilli(), batch.number(), batch.digest(), results));
  }

  private static void write(Receipt receipt, ByteSink out) {
    out.varint(receipt.millis)
        .varint(receipt.number)
        .prefixed(receipt.digest)
        .varint(receipt.results.size());
    for (ClientResult result : receipt.results) {
      switch (result) {
        case Applied(String docId, var conflicts) -> {
          out.bool(true).text(docId).varint(conflicts.size());
          conflicts.forEach(out::text);
        }
        case Rejected(String code, _) -> out.bool(false).text(code);
      }
    }
  }

  private static ClientResult result(ByteSource in) {
    return in.bool()
        ? new Applied(in.text(), in.list(ByteSource::text))
        : new Rejected(in.text(), REPEATED);
  }
}
