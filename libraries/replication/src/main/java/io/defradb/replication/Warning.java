package io.defradb.replication;

import io.defradb.api.PublicApi;
import io.defradb.db.account.AccountEntry;
import io.defradb.db.account.Notice;
import io.defradb.db.log.ByteSink;
import io.defradb.db.migrate.StrayLens;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Sha256;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/**
 * Documents that a node has received with a result that an operator may not expect. Their writes
 * count as delivered. It contains no values of documents.
 *
 * @param cause a fixed label, such as {@code unique_index}
 * @param collection its name; empty if it is not known
 * @param count the number of documents; of versions for a {@link StrayLens}, and of peers for a
 *     missing admission
 * @param samples some of their DocIDs
 * @param detail what has happened to the last of them, and the remedy
 * @param since when the first of them was found
 */
@PublicApi
public record Warning(
    String cause,
    String collection,
    long count,
    List<String> samples,
    String detail,
    Instant since) {
  private static final int ID_BYTES = 6;

  public Warning {
    samples = samples.stream().limit(AccountEntry.SAMPLES_MAX).toList();
    since = since.truncatedTo(ChronoUnit.SECONDS);
  }

  /**
   * Returns the name by which an operator acknowledges the warning. It changes with its documents.
   */
  public String id() {
    var out = new ByteSink().text(cause).text(collection).varint(count).text(since.toString());
    samples.forEach(out::text);
    return Bytes.wrap(Sha256.hash(out.toBytes())).slice(0, ID_BYTES).toHex();
  }

  /** Returns the warning as sentences for a status. */
  public String text() {
    String unit =
        cause.equals(Notice.STRAY_LENS.label())
            ? " version"
            : cause.equals(Notice.NOT_ADMITTED.label()) ? " peer" : " document";
    return count
        + unit
        + (count == 1 ? "" : "s")
        + (collection.isEmpty() ? "" : " of " + collection)
        + " ("
        + cause
        + "): "
        + detail
        + (samples.isEmpty() ? "" : ". DocIDs: " + String.join(", ", samples))
        + (samples.isEmpty() || samples.size() >= count ? "" : " and others");
  }
}
