package io.defradb.streams.verify;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.crdt.Delta;
import io.defradb.dag.BlockCodec;
import io.defradb.dag.CommitCheck;
import io.defradb.dag.CommitClaim;
import io.defradb.streams.commits.CommitRecord;
import io.defradb.streams.events.ChangeEvent;
import io.defradb.streams.events.Erasures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.processor.PunctuationType;
import org.apache.kafka.streams.processor.api.Processor;
import org.apache.kafka.streams.processor.api.ProcessorContext;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.KeyValueStore;
import org.jspecify.annotations.Nullable;

/**
 * A Kafka Streams processor that verifies each DefraDB commit and its place in the document's
 * history, and emits alarms for invalid or missing commits. A commit's parents must arrive before
 * the timeout, and no commit after a delete may report the document as existing.
 *
 * <p>An invalid commit is not stored, so its successors have a gap until the valid one arrives.
 * Both stores are keyed by document and CID, and grow with the history.
 */
final class CommitHistoryVerifier implements Processor<JsonNode, JsonNode, String, JsonNode> {
  static final String SEEN = "seen-commits";
  static final String WANTED = "wanted-commits";

  private static final String DELETE = "deleted";
  private static final String ERASED = "erased";
  private static final Duration TICK_MAX = Duration.ofSeconds(5);

  private final CommitCheck check;
  private final Duration wait;
  private @Nullable ProcessorContext<String, JsonNode> context;
  private @Nullable KeyValueStore<String, JsonNode> seen;
  private @Nullable KeyValueStore<String, JsonNode> wanted;

  CommitHistoryVerifier(CommitCheck check, Duration wait) {
    this.check = check;
    this.wait = wait;
  }

  @Override
  public void init(ProcessorContext<String, JsonNode> given) {
    context = given;
    seen = given.getStateStore(SEEN);
    wanted = given.getStateStore(WANTED);
    Duration tick = wait.compareTo(TICK_MAX) < 0 ? wait : TICK_MAX;
    given.schedule(tick, PunctuationType.WALL_CLOCK_TIME, this::reportGaps);
  }

  @Override
  public void process(Record<JsonNode, JsonNode> record) {
    if (seen == null || wanted == null || context == null) {
      return;
    }
    if (CommitRecord.isErasure(record)) {
      String erased = ChangeEvent.docId(record.key());
      Erasures.remove(seen, erased);
      Erasures.remove(wanted, erased);
      seen.put(id(erased, ERASED), JsonNodeFactory.instance.objectNode());
      return;
    }
    if (record.value() == null) {
      return;
    }
    CommitRecord commit = CommitRecord.parse(record.value());
    CommitClaim claim = commit.claim();
    String docId = ChangeEvent.docId(record.key());
    CommitCheck.Verdict verdict = check.verify(claim);
    String problem = verdict.fault();
    if (problem == null && !docId.equals(claim.docId())) {
      problem = "its record has the key of " + docId;
    }
    if (problem != null) {
      report("forged", docId, claim.cid(), problem, commit.millis());
      return;
    }
    if (seen.get(id(docId, claim.cid())) != null || seen.get(id(docId, ERASED)) != null) {
      return; // delivered again
    }
    ObjectNode known = JsonNodeFactory.instance.objectNode();
    known.put("signer", verdict.signer());
    seen.put(id(docId, claim.cid()), known);
    wanted.delete(id(docId, claim.cid()));
    watchStatus(commit, docId);
    for (String head : claim.heads()) {
      awaitParent(docId, head, claim.cid());
    }
  }

  /** Checks that commits of a deleted document are marked as such. */
  private void watchStatus(CommitRecord commit, String docId) {
    CommitClaim claim = commit.claim();
    var delta = BlockCodec.decode(claim.block().unsafeArray()).delta();
    boolean isDelete = delta instanceof Delta.Composite composite && composite.isDelete();
    String status = id(docId, DELETE);
    if (seen != null && isDelete) {
      seen.put(status, JsonNodeFactory.instance.textNode(claim.cid()));
    } else if (seen != null && seen.get(status) != null && !commit.isDeleted()) {
      String text = "it is reported as existing after the delete " + seen.get(status).asText();
      report("revived", docId, claim.cid(), text, commit.millis());
    }
  }

  private void awaitParent(String docId, String head, String follower) {
    if (seen == null || wanted == null || context == null) {
      return;
    }
    String id = id(docId, head);
    if (seen.get(id) == null && wanted.get(id) == null) {
      ObjectNode want = JsonNodeFactory.instance.objectNode();
      want.put("docID", docId);
      want.put("cid", head);
      want.put("follower", follower);
      want.put("until", context.currentSystemTimeMs() + wait.toMillis());
      wanted.put(id, want);
    }
  }

  private void reportGaps(long now) {
    if (wanted == null) {
      return;
    }
    List<KeyValue<String, JsonNode>> due = new ArrayList<>();
    try (var entries = wanted.all()) {
      entries.forEachRemaining(want -> {
        if (want.value.has("until") && want.value.path("until").asLong() <= now) {
          due.add(want);
        }
      });
    }
    for (var want : due) {
      JsonNode gap = want.value;
      report(
          "missing",
          gap.path("docID").asText(),
          gap.path("cid").asText(),
          gap.path("follower").asText() + " follows it, but it has not arrived",
          now);
      wanted.put(want.key, JsonNodeFactory.instance.objectNode()); // reported once
    }
  }

  private void report(String alarm, String docId, String cid, String reason, long time) {
    ObjectNode event = JsonNodeFactory.instance.objectNode();
    event.put("alarm", alarm);
    event.put("docID", docId);
    event.put("cid", cid);
    event.put("reason", reason);
    event.put("ts_ms", time);
    if (context != null) {
      context.forward(new Record<>(docId, (JsonNode) event, context.currentSystemTimeMs()));
    }
  }

  private static String id(String docId, String cid) {
    return docId + "/" + cid;
  }
}
