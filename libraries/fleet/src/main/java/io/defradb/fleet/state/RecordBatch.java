package io.defradb.fleet.state;

import io.defradb.fleet.signed.Fields;
import io.defradb.fleet.signed.SignedRecord;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Records that have not been verified yet. Each part can be missing. */
public record RecordBatch(
    @Nullable SignedRecord charter,
    @Nullable SignedRecord certificate,
    @Nullable SignedRecord description,
    List<SignedRecord> revocations,
    List<SignedRecord> assignments) {
  /** Reads the records in a message. */
  public static RecordBatch of(Fields message) {
    return new RecordBatch(
        message.optional("charter", SignedRecord::of),
        message.optional("yourCertificate", SignedRecord::of),
        message.optional("description", SignedRecord::of),
        message.list("revocations", Fields.class).stream().map(SignedRecord::of).toList(),
        message.list("assignments", Fields.class).stream().map(SignedRecord::of).toList());
  }

  /** Returns a message with the records. */
  public Fields toFields() {
    return new Fields()
        .put("charter", charter == null ? null : charter.toFields())
        .put("yourCertificate", certificate == null ? null : certificate.toFields())
        .put("description", description == null ? null : description.toFields())
        .put("revocations", toFields(revocations))
        .put("assignments", toFields(assignments));
  }

  private static @Nullable List<Fields> toFields(List<SignedRecord> records) {
    return records.isEmpty() ? null : records.stream().map(SignedRecord::toFields).toList();
  }

  public static RecordBatch ofCharter(@Nullable SignedRecord charter) {
    return new RecordBatch(charter, null, null, List.of(), List.of());
  }

  /** Returns a batch with at most a charter and one revocation. */
  public static RecordBatch ofRevocation(
      @Nullable SignedRecord charter, @Nullable SignedRecord revocation) {
    return new RecordBatch(charter, null, null, Stream.ofNullable(revocation).toList(), List.of());
  }
}
