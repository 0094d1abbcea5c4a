package io.defradb.connect.sink;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.client.DefraClient;
import io.defradb.client.NodeRefusal;
import io.defradb.connect.sink.mapping.Operation;
import io.defradb.connect.sink.mapping.Row;
import io.defradb.connect.sink.settings.SinkSettings;
import io.defradb.connect.sink.write.Batch;
import io.defradb.connect.sink.write.BatchRejectedException;
import io.defradb.connect.sink.write.IngestClient;
import io.defradb.connect.sink.write.NodeChangedException;
import io.defradb.connect.sink.write.PendingRecord;
import io.defradb.error.ErrorCode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.StreamSupport;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The Kafka sink's HTTP client for a DefraDB node: writes batches of document operations, and reads
 * stored Kafka offsets and collection schemas.
 */
final class HttpIngestClient implements IngestClient {
  private static final int CHANGES = 10_000;
  private static final int CHANGE_PAGES_MAX = 100;

  private final ObjectMapper json = new ObjectMapper();
  private final DefraClient client;
  private final SinkSettings settings;

  HttpIngestClient(SinkSettings settings, DefraClient client) {
    this.client = client;
    this.settings = settings;
  }

  static HttpIngestClient open(SinkSettings settings) {
    return new HttpIngestClient(settings, settings.node().client(Clock.systemUTC()));
  }

  @Override
  public Answer send(Batch batch) throws InterruptedException {
    return send(batch, null);
  }

  /**
   * Sends a batch. {@code feed} is the state of a hub's feed just before; {@code null} = no hub.
   */
  Answer send(Batch batch, @Nullable JsonNode feed) throws InterruptedException {
    try {
      JsonNode answer = client.ingest(write(batch, feed));
      List<OperationResult> results = new ArrayList<>();
      for (JsonNode result : answer.path("results")) {
        results.add(
            new OperationResult(
                result.path("offset").asLong(),
                result.path("status").asText(),
                result.path("docID").asText()));
      }
      return new Answer(answer.path("feedId").asText(), answer.path("offset").asLong(), results);
    } catch (NodeRefusal refusal) {
      if (isPassing(refusal)) {
        throw refusal;
      }
      if (refusal.code() == ErrorCode.FEED_GONE) {
        throw new NodeChangedException(refusal.getMessage());
      }
      int operation = refusal.answer().path("operation").asInt(BatchRejectedException.UNNAMED);
      if (refusal.text().startsWith("unknown member")) { // no record is at fault
        throw new BatchRejectedException(
            ErrorCode.PROTOCOL_NOT_SPOKEN,
            "the node is older than this sink, so upgrade it first: " + refusal.getMessage(),
            BatchRejectedException.UNNAMED);
      }
      ErrorCode code = code(refusal);
      throw new BatchRejectedException(code, refusal.getMessage() + " (" + code + ")", operation);
    }
  }

  /**
   * Returns the node's error code. A response without one comes from a proxy, which has not read
   * the batch.
   */
  private static ErrorCode code(NodeRefusal refusal) {
    boolean isProxy = refusal.code() == ErrorCode.INVALID_REQUEST && !refusal.answer().has("code");
    return isProxy ? ErrorCode.PROTOCOL_NOT_SPOKEN : refusal.code();
  }

  /** Returns whether a retry may succeed, as when the node is busy, full or failing. */
  private static boolean isPassing(NodeRefusal refusal) {
    return refusal.code().category().isRetryable() || refusal.status() >= 500;
  }

  private byte[] write(Batch batch, @Nullable JsonNode feed) {
    var bytes = new ByteArrayOutputStream(256 * (1 + batch.records().size()));
    SerializerProvider nodes = json.getSerializerProviderInstance(); // shared, without flushes
    try (JsonGenerator out = json.createGenerator(bytes)) {
      out.writeStartObject();
      out.writeObjectFieldStart("position");
      out.writeStringField("sink", batch.sink());
      out.writeStringField("clusterId", batch.identity().clusterId());
      out.writeStringField("topic", batch.partition().topic());
      out.writeStringField("topicId", batch.identity().topicId());
      out.writeNumberField("partition", batch.partition().partition());
      out.writeEndObject();
      out.writeBooleanField("adopt", batch.isAdopted());
      out.writeArrayFieldStart("operations");
      boolean isIdempotent =
          feed != null || settings.forTopic(batch.partition().topic()).areIncrementsIdempotent();
      for (PendingRecord pendingRecord : batch.records()) {
        Operation operation = pendingRecord.operation();
        if (operation != null) {
          boolean isShared = isIdempotent && !operation.increments().isEmpty();
          write(
              out,
              nodes,
              operation,
              pendingRecord,
              batch,
              isShared ? recordId(batch, pendingRecord) : "");
        }
      }
      out.writeEndArray();
      out.writeNumberField("upTo", batch.upTo());
      out.writeStringField("digest", batch.digest());
      out.writeStringField("feedId", batch.feedId());
      out.writeNumberField("after", batch.after());
      if (feed != null) {
        out.writeObjectFieldStart("fence");
        out.writeNumberField("seq", feed.path("newestSeq").asLong());
        out.writeStringField("time", feed.path("time").asText());
        out.writeEndObject();
      }
      out.writeEndObject();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  /**
   * Identifies a record. Its timestamp distinguishes it from one of a former topic of that name.
   */
  private static String recordId(Batch batch, PendingRecord record) {
    return batch.sink()
        + "/"
        + batch.partition()
        + "/"
        + record.offset()
        + "/"
        + record.record().timestamp();
  }

  private void write(
      JsonGenerator out,
      SerializerProvider nodes,
      Operation operation,
      PendingRecord pendingRecord,
      Batch batch,
      String recordId)
      throws IOException {
    out.writeStartObject();
    out.writeStringField("op", operation.op());
    out.writeStringField("collection", operation.collection());
    out.writeNumberField("offset", pendingRecord.offset());
    writeIfAny(out, "recordId", recordId);
    ObjectNode key = operation.key();
    if (key == null) {
      writeIfAny(out, "docID", Objects.requireNonNullElse(operation.docId(), ""));
    } else {
      out.writeStringField("match", batch.match());
      out.writeFieldName("key");
      key.serialize(out, nodes);
    }
    if (!operation.document().isEmpty()) {
      out.writeFieldName("document");
      operation.document().serialize(out, nodes);
    }
    if (!operation.increments().isEmpty()) {
      out.writeFieldName("increments");
      operation.increments().serialize(out, nodes);
    }
    if (!operation.relations().isEmpty()) {
      out.writeFieldName("relations");
      operation.relations().serialize(out, nodes);
    }
    if (!operation.row().equals(Row.UNKNOWN)) {
      write(out, nodes, operation.row());
    }
    SinkSettings own = settings.forTopic(batch.partition().topic());
    if (own.isTruncateEnabled()) {
      out.writeNumberField("time", pendingRecord.createdMillis());
    }
    if (own.isEncrypting()) {
      out.writeBooleanField("encrypt", true);
    }
    writeIfAny(out, "encryptFields", own.encryptedFields());
    out.writeEndObject();
  }

  private static void write(JsonGenerator out, SerializerProvider nodes, Row row)
      throws IOException {
    out.writeObjectFieldStart("row");
    writeIfAny(out, "keyFormat", row.keyFormat());
    writeIfAny(out, "owner", row.owner());
    writeIfAny(out, "table", row.table());
    writeIfAny(out, "missing", row.missing());
    if (!row.units().isEmpty()) {
      nodes.defaultSerializeField("units", row.units(), out);
    }
    writeIfAny(out, "decimals", row.decimals());
    writeIfAny(out, "unchanged", row.unchanged());
    writeIfAny(out, "kept", row.kept());
    writeIfAny(out, "version", row.version());
    Row.KeyChange change = row.keyChange();
    if (change.formerKey() != null) {
      nodes.defaultSerializeField("formerKey", change.formerKey(), out);
      out.writeBooleanField("deleteFormer", change.isDeletingFormer());
    }
    if (change.nextKey() != null) {
      nodes.defaultSerializeField("nextKey", change.nextKey(), out);
    }
    if (change.position() != 0) {
      out.writeNumberField("position", change.position());
    }
    out.writeEndObject();
  }

  private static void writeIfAny(JsonGenerator out, String name, String text) throws IOException {
    if (!text.isEmpty()) {
      out.writeStringField(name, text);
    }
  }

  private static void writeIfAny(JsonGenerator out, String name, Set<String> texts)
      throws IOException {
    if (!texts.isEmpty()) {
      out.writeArrayFieldStart(name);
      for (String text : texts) {
        out.writeString(text);
      }
      out.writeEndArray();
    }
  }

  @Override
  public List<PeerProgress> peers() throws InterruptedException {
    List<PeerProgress> peers = new ArrayList<>();
    for (JsonNode peer : client.call("GET", "/p2p/status", null)) {
      peers.add(
          new PeerProgress(
              peer.path("AcknowledgedSeq").asLong(),
              peer.path("LastSeq").asLong(),
              peer.path("OwedDocuments").asInt() + peer.path("RefusedDocuments").asInt()));
    }
    return peers;
  }

  @Override
  public Positions positions(String sink) throws InterruptedException {
    List<StoredPosition> positions = new ArrayList<>();
    JsonNode answer = client.ingestPositions(sink);
    answer.path("positions").forEach(position -> positions.add(position(position)));
    return new Positions(answer.path("feedId").asText(), positions);
  }

  @Override
  public Set<String> restoredFrom() throws InterruptedException {
    Set<String> feedIds = new HashSet<>();
    client
        .call("GET", "/changes/info", null)
        .path("restoredFrom")
        .fieldNames()
        .forEachRemaining(feedIds::add);
    return feedIds;
  }

  static StoredPosition position(JsonNode position) {
    return new StoredPosition(
        new TopicPartition(position.path("topic").asText(), position.path("partition").asInt()),
        position.path("clusterId").asText(),
        position.path("topicId").asText(),
        position.path("offset").asLong(),
        position.path("digest").asText());
  }

  @Override
  public Map<String, List<StoredPosition>> positionsBySink() throws InterruptedException {
    Map<String, List<StoredPosition>> positions = new HashMap<>();
    for (JsonNode position : client.call("GET", "/ingest/positions", null).path("positions")) {
      positions
          .computeIfAbsent(position.path("sink").asText(), sink -> new ArrayList<>())
          .add(position(position));
    }
    return positions;
  }

  @Override
  public boolean mayHaveWritten(String sink, String collection, Set<String> fields)
      throws InterruptedException {
    String changes = "/changes?origin=ingest&limit=" + CHANGES + "&collections=" + collection;
    long since = 0;
    for (int page = 0; page < CHANGE_PAGES_MAX; page++) {
      JsonNode answer = client.call("GET", changes + "&since=" + since, null);
      for (JsonNode change : answer.path("results")) {
        if (change.at("/origin/sink").asText().equals(sink)
            && StreamSupport.stream(change.path("fields").spliterator(), false)
                .anyMatch(field -> fields.contains(field.asText()))) {
          return true;
        }
      }
      since = answer.path("lastSeq").asLong();
      if (since >= answer.path("newestSeq").asLong()) {
        return false;
      }
    }
    return true;
  }

  @Override
  public void forget(String sink, TopicPartition partition) throws InterruptedException {
    client.forgetIngestPosition(sink, partition.topic(), partition.partition());
  }

  @Override
  public JsonNode description(String collection) throws InterruptedException {
    return client.collection(collection);
  }

  @Override
  public @Nullable String related(String collection, String relation) throws InterruptedException {
    String types = "{ __type(name: \"" + collection + "\") { fields { name type { name } } } }";
    for (JsonNode field : client.graphql(types, Map.of()).at("/__type/fields")) {
      if (field.path("name").asText().equals(relation)) {
        return field.at("/type/name").textValue();
      }
    }
    return null;
  }

  @Override
  public void addSchema(String sdl) throws InterruptedException {
    client.addSchema(sdl);
  }

  @Override
  public void patchSchema(String patch) throws InterruptedException {
    client.patchSchema(patch);
  }

  @Override
  public void close() {}
}
