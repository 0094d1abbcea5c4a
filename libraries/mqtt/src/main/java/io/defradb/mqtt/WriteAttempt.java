package io.defradb.mqtt;

import io.defradb.db.ingest.IngestException;
import io.defradb.db.ingest.IngestOperation;
import io.defradb.db.ingest.IngestResult;
import io.defradb.db.ingest.IngestTransaction;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.mqtt.MqttIntake.Count;
import io.defradb.mqtt.mapping.Message;
import io.defradb.mqtt.mapping.MessageMapper;
import io.defradb.mqtt.mapping.TopicMapping;
import io.defradb.mqtt.wire.BrokerConnection;
import io.defradb.mqtt.wire.Packet;
import org.jspecify.annotations.Nullable;

/**
 * Applies writes in one transaction, which has their documents, their rejections and the state of
 * the session. Not thread-safe.
 */
final class WriteAttempt {
  private static final String NEWER_VALUES = "the document of its key may have newer values";

  private final IngestTransaction ingest;
  private final UnseenPaths paths;
  private final MessageMapper mapper;
  private final Deliveries deliveries;
  private final RejectedMessages rejected;

  /** A message has failed after it may have changed the transaction, which must be discarded. */
  static final class MisfitException extends DefraException {
    private static final long serialVersionUID = 1L;

    MisfitException(String reason) {
      super(ErrorCode.INVALID_VALUE, reason);
    }

    MisfitException(IngestException cause) {
      super(cause.code(), cause.text(), cause.context(), cause.getCause());
    }
  }

  WriteAttempt(
      IngestTransaction ingest, MessageMapper mapper, UnseenPaths paths, RecentReleases releases) {
    this.paths = paths;
    this.ingest = ingest;
    this.mapper = mapper;
    this.deliveries = new Deliveries(ingest.transaction().local(), releases);
    this.rejected = new RejectedMessages(ingest.transaction());
  }

  /**
   * Applies a write, and returns its result; {@code null} if it has no message.
   *
   * @param misfit why an earlier attempt has failed on this write; {@code null} = none has
   * @throws MisfitException if the message does not fit the stored data
   */
  @Nullable Count apply(Write write, @Nullable String misfit) {
    if (write instanceof Write.Received received) {
      return receive(received.packet(), received.message(), misfit);
    }
    if (write instanceof Write.Retried retried) {
      Result result = store(retried.message(), retried.kept().size(), Occasion.RETRY, misfit);
      if (result.count == Count.REJECTED) {
        rejected.explain(retried.kept(), result.reason);
      } else {
        rejected.resolve(retried.kept());
      }
      return result.count;
    }
    deliveries.release(((Write.Released) write).id());
    return null;
  }

  private Count receive(Packet.Publish packet, Message message, @Nullable String misfit) {
    TopicMapping mapping = mapper.find(message.topic());
    boolean isJudged =
        packet.qos() == 2 || (packet.qos() == 1 && mapping != null && mapping.rule().isUpdating());
    Deliveries.Verdict delivery = isJudged ? deliveries.take(packet) : Deliveries.Verdict.NEW;
    if (delivery == Deliveries.Verdict.STORED) {
      return Count.REPEATED;
    }
    Occasion occasion =
        packet.isRetained()
            ? Occasion.RETAINED
            : delivery == Deliveries.Verdict.NEW ? Occasion.NEW : Occasion.DOUBTFUL;
    Result result = store(message, packet.size(), occasion, misfit);
    if (result.count == Count.REJECTED) {
      rejected.add(
          message,
          packet.size(),
          mapping == null ? "" : mapping.rule().collection(),
          result.reason);
    }
    return result.count;
  }

  private enum Occasion {
    NEW,
    RETAINED,
    DOUBTFUL,
    RETRY
  }

  private record Result(Count count, String reason) {}

  private Result store(Message message, int size, Occasion occasion, @Nullable String misfit) {
    TopicMapping mapping = mapper.find(message.topic());
    if (occasion == Occasion.RETAINED && NEWER_VALUES.equals(misfit)) {
      return new Result(Count.IGNORED, "");
    }
    if (mapping == null || misfit != null) {
      return new Result(Count.REJECTED, misfit == null ? "no rule matches the topic" : misfit);
    }
    if (mapping.rule().collection().isEmpty()) {
      return new Result(Count.IGNORED, "");
    }
    if (size > message.payload().length()) {
      return new Result(
          Count.REJECTED,
          occasion == Occasion.RETRY
              ? "only the beginning of the payload was kept"
              : "the message is larger than " + BrokerConnection.MESSAGE_BYTES_MAX + " bytes");
    }
    boolean isUpdating = mapping.rule().isUpdating() && occasion == Occasion.NEW;
    TopicMapping.Write write;
    try {
      write = mapping.write(message, isUpdating);
    } catch (DefraException unfit) {
      return new Result(Count.REJECTED, unfit.getMessage());
    }
    if (occasion == Occasion.RETAINED && !write.isRepeatable()) {
      return new Result(Count.IGNORED, ""); // each new subscription would add a document
    }
    if (occasion == Occasion.DOUBTFUL && !write.isRepeatable()) {
      return new Result(
          Count.REJECTED,
          "the broker may have delivered the message before: discard it, or retry if it is missing");
    }
    paths.note(mapping.rule(), write.missingPaths());
    IngestResult.Status status = ingest(write.operation());
    if (status == IngestResult.Status.UPDATED && !isUpdating) {
      throw new MisfitException(
          mapping.rule().isUpdating()
              ? NEWER_VALUES
              : "another message has had the same key: add a field to the key, or `update: true` to the rule");
    }
    return new Result(status == IngestResult.Status.UNCHANGED ? Count.REPEATED : Count.STORED, "");
  }

  private IngestResult.Status ingest(IngestOperation operation) {
    try {
      return ingest.apply(operation).status();
    } catch (IngestException unfit) {
      throw new MisfitException(unfit);
    }
  }
}
