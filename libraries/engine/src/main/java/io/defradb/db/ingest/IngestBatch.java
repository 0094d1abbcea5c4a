package io.defradb.db.ingest;

import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A batch of document writes from one partition of an external source, such as a Kafka topic, that
 * is applied atomically together with the partition's new offset.
 *
 * @param isAdopting replaces a stored position if cluster or topic have another identity; their old
 *     offsets are meaningless then
 * @param upTo the position after the batch; empty: the highest offset
 * @param digest of the record at the position, stored for the sender; empty: none
 * @param feedId the feed of the intended node; empty: any node
 * @param after minimum position that must be stored, as far as the sender knows; -1: none
 * @param fence set by a sender that writes to several hubs; {@code null}: none
 * @param skipsOtherGroups whether a hub leaves out the new documents of other groups
 */
public record IngestBatch(
    SourcePartition partition,
    boolean isAdopting,
    List<IngestOperation> operations,
    OptionalLong upTo,
    String digest,
    String feedId,
    long after,
    @Nullable BatchFence fence,
    boolean skipsOtherGroups) {
  /** Maximum number of operations in a batch. */
  public static final int OPERATIONS_MAX = 10_000;

  /** Maximum length of a digest, in characters. */
  public static final int DIGEST_CHARS_MAX = 256;

  public IngestBatch {
    operations = List.copyOf(operations);
  }

  /** Creates a batch without a digest. */
  public IngestBatch(
      SourcePartition partition,
      boolean isAdopting,
      List<IngestOperation> operations,
      OptionalLong upTo) {
    this(partition, isAdopting, operations, upTo, "", "", -1, null, false);
  }
}
