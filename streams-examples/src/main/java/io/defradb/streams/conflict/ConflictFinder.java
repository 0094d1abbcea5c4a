package io.defradb.streams.conflict;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.dag.CommitCheck;
import io.defradb.dag.CommitClaim;
import io.defradb.document.JsonWriter;
import io.defradb.document.ValueCbor;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.streams.commits.CommitRecord;
import io.defradb.streams.events.ChangeEvent;
import io.defradb.streams.events.Erasures;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.apache.kafka.streams.processor.api.Processor;
import org.apache.kafka.streams.processor.api.ProcessorContext;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.KeyValueStore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Kafka Streams processor that replays each document's commits on last-writer-wins registers and
 * emits the values that were lost to concurrent writes. Commits with invalid bytes or signatures
 * are ignored.
 *
 * <p>Counters lose nothing and have no register. A delete wins over every concurrent change.
 */
final class ConflictFinder implements Processor<JsonNode, JsonNode, String, JsonNode> {
  static final String REGISTERS = "registers";
  static final String SEEN = "seen-commits";

  private static final Logger LOG = LoggerFactory.getLogger(ConflictFinder.class);
  private static final String STATUS = "";
  private static final String ERASED = "/erased";

  private final ObjectMapper json = new ObjectMapper();
  private final CommitCheck check = new CommitCheck(false, Set.of());
  private @Nullable ProcessorContext<String, JsonNode> context;
  private @Nullable KeyValueStore<String, JsonNode> registers;
  private @Nullable KeyValueStore<String, String> seen;

  @Override
  public void init(ProcessorContext<String, JsonNode> given) {
    context = given;
    registers = given.getStateStore(REGISTERS);
    seen = given.getStateStore(SEEN);
  }

  @Override
  public void process(Record<JsonNode, JsonNode> record) {
    if (CommitRecord.isErasure(record)) {
      erase(ChangeEvent.docId(record.key()), record);
      return;
    }
    if (record.value() == null
        || seen == null
        || seen.get(ChangeEvent.docId(record.key()) + ERASED) != null) {
      return;
    }
    CommitRecord commit = CommitRecord.parse(record.value());
    CommitClaim claim = commit.claim();
    String id = ChangeEvent.docId(record.key()) + "/" + claim.cid();
    if (seen.get(id) != null) {
      return; // delivered again, or repeated by a new snapshot
    }
    CommitCheck.Verdict verdict = check.verify(claim);
    if (verdict.fault() != null) {
      LOG.warn("Ignoring the commit {}: {}", claim.cid(), verdict.fault());
      return;
    }
    seen.put(id, "");
    String peer = commit.peer() == null ? "local" : commit.peer();
    take(commit, verdict.signer() == null ? peer : verdict.signer(), record);
  }

  /** Removes the document's values, and emits a tombstone for its conflicts. */
  private void erase(String docId, Record<JsonNode, JsonNode> record) {
    if (registers != null && seen != null && context != null) {
      Erasures.remove(registers, docId);
      Erasures.remove(seen, docId);
      seen.put(docId + ERASED, "");
      context.forward(record.withKey(docId).withValue((JsonNode) null));
    }
  }

  private void take(CommitRecord commit, String author, Record<JsonNode, JsonNode> record) {
    CommitClaim claim = commit.claim();
    Block composite = BlockCodec.decode(claim.block().unsafeArray());
    if (isDead(commit, composite, author, record)) {
      return;
    }
    for (CommitClaim.Field field : claim.fields()) {
      Block block = BlockCodec.decode(field.block().unsafeArray());
      if (block.delta() instanceof Delta.Lww lww) {
        var write =
            new FieldWrite(
                field.cid(),
                claim.cid(),
                author,
                lww.priority(),
                lww.data(),
                block.encryption() != null);
        Register register = register(claim.docId(), field.name());
        var overwrite = register.take(write, texts(block.heads()), commit.winner() != null);
        keep(claim.docId(), field.name(), register);
        if (overwrite != null) {
          report(commit, field.name(), overwrite, record);
        }
      }
    }
  }

  /**
   * Returns whether the document is deleted, so that conflicts of its fields do not matter. Its
   * status is a register in which a delete wins over concurrent writes.
   */
  private boolean isDead(
      CommitRecord commit, Block composite, String author, Record<JsonNode, JsonNode> record) {
    CommitClaim claim = commit.claim();
    String docId = claim.docId();
    boolean isDelete = composite.delta() instanceof Delta.Composite delta && delta.isDelete();
    var write =
        new FieldWrite(claim.cid(), claim.cid(), author, claim.height(), Bytes.EMPTY, false);
    ObjectNode state = state(docId, STATUS);
    FieldWrite delete = state.has("delete") ? FieldWrite.parse(state.get("delete")) : null;
    ObjectNode heads = state.withObject("/heads");
    claim.heads().forEach(heads::remove);
    if (delete != null && !isDelete && !claim.fields().isEmpty()) {
      report(commit, null, new Register.Overwrite(delete, write, "delete"), record);
    }
    if (isDelete && delete == null) {
      for (JsonNode lost : heads) {
        report(
            commit, null, new Register.Overwrite(write, FieldWrite.parse(lost), "delete"), record);
      }
      state.set("delete", write.toJson());
    }
    heads.set(claim.cid(), write.toJson());
    put(docId, STATUS, state);
    return state.has("delete");
  }

  private void report(
      CommitRecord commit,
      @Nullable String field,
      Register.Overwrite overwrite,
      Record<JsonNode, JsonNode> record) {
    ObjectNode event = JsonNodeFactory.instance.objectNode();
    event.put("docID", commit.claim().docId());
    event.put("collection", commit.collection());
    event.put("field", field);
    event.put("decidedBy", overwrite.decidedBy());
    event.set("winner", shown(overwrite.winner()));
    event.set("loser", shown(overwrite.loser()));
    event.put("ts_ms", commit.millis());
    if (context != null) {
      context.forward(record.withKey(commit.claim().docId()).withValue(event));
    }
  }

  private ObjectNode shown(FieldWrite write) {
    ObjectNode shown = JsonNodeFactory.instance.objectNode();
    shown.put("author", write.author());
    shown.put("commit", write.commit());
    shown.put("height", write.height());
    if (write.isEncrypted()) {
      shown.put("encrypted", true);
    } else if (!write.data().equals(Bytes.EMPTY)) {
      var value = new JsonWriter().value(ValueCbor.decode(write.data().unsafeArray()));
      try {
        shown.set("value", json.readTree(value.toBytes()));
      } catch (IOException e) {
        throw new IllegalArgumentException("a value that is no JSON", e);
      }
    }
    return shown;
  }

  private Register register(String docId, String field) {
    return Register.parse(state(docId, field));
  }

  private void keep(String docId, String field, Register register) {
    put(docId, field, register.toJson());
  }

  private ObjectNode state(String docId, String field) {
    JsonNode known = registers == null ? null : registers.get(docId + "/" + field);
    return known instanceof ObjectNode object ? object : JsonNodeFactory.instance.objectNode();
  }

  private void put(String docId, String field, JsonNode state) {
    if (registers != null) {
      registers.put(docId + "/" + field, state);
    }
  }

  private static List<String> texts(List<Cid> cids) {
    return cids.stream().map(Cid::toString).toList();
  }
}
