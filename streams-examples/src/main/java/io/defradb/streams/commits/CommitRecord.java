package io.defradb.streams.commits;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.dag.CommitClaim;
import io.defradb.multiformats.Bytes;
import io.defradb.streams.events.ChangeEvent;
import io.defradb.streams.events.Erasures;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.apache.kafka.streams.processor.api.Record;
import org.jspecify.annotations.Nullable;

/**
 * A DefraDB document commit that a Kafka Streams example has parsed from a record of the source
 * connector. Its claims are unverified until {@link io.defradb.dag.CommitCheck} has checked them.
 *
 * @param isDeleted whether the document was deleted before this commit, according to the node
 * @param peer the peer that sent it to the node, {@code null} = created on the node, or unknown
 * @param winner the commit that won the conflict against it, according to the node, {@code null} =
 *     none
 * @param millis time at which the node applied it
 */
public record CommitRecord(
    CommitClaim claim,
    String collection,
    boolean isDeleted,
    @Nullable String peer,
    @Nullable String winner,
    long millis) {

  /**
   * Parses the value of a record.
   *
   * @throws IllegalArgumentException if it is not a commit record
   */
  public static CommitRecord parse(JsonNode value) {
    JsonNode commit = ChangeEvent.payload(value);
    List<CommitClaim.Field> fields = new ArrayList<>();
    for (JsonNode field : commit.path("fields")) {
      fields.add(
          new CommitClaim.Field(
              field.path("name").asText(),
              field.path("cid").asText(),
              block(field),
              bytes(field, "signature")));
    }
    List<CommitClaim.Successor> successors = new ArrayList<>();
    for (JsonNode next : commit.path("successors")) {
      successors.add(new CommitClaim.Successor(block(next), bytes(next, "signature")));
    }
    List<String> heads = new ArrayList<>();
    commit.path("heads").forEach(head -> heads.add(head.asText()));
    var claim =
        new CommitClaim(
            commit.path("cid").asText(),
            commit.path("docID").asText(),
            heads,
            commit.path("height").asLong(),
            text(commit, "signer"),
            block(commit),
            bytes(commit, "signature"),
            fields,
            successors);
    return new CommitRecord(
        claim,
        commit.path("collection").asText(),
        commit.path("deleted").asBoolean(),
        text(commit, "peer"),
        text(commit, "winner"),
        commit.path("ts_ms").asLong());
  }

  /**
   * Returns whether a record is the delete or the tombstone of an erasure. A record with blocks is
   * a commit, whatever its headers say.
   */
  public static boolean isErasure(Record<JsonNode, JsonNode> record) {
    if (!Erasures.isMarked(record.headers())) {
      return false;
    }
    JsonNode commit = record.value() == null ? null : ChangeEvent.payload(record.value());
    return commit == null
        || (commit.path("op").asText().equals("d")
            && "".equals(text(commit, "block"))
            && commit.path("fields").isEmpty());
  }

  private static Bytes block(JsonNode of) {
    Bytes block = bytes(of, "block");
    if (block == null) {
      throw new IllegalArgumentException(
          "not a commit with its blocks: the source connector needs output.format=commit");
    }
    return block;
  }

  private static @Nullable Bytes bytes(JsonNode of, String name) {
    String text = text(of, name);
    return text == null ? null : Bytes.wrap(Base64.getDecoder().decode(text));
  }

  private static @Nullable String text(JsonNode of, String name) {
    JsonNode value = of.path(name);
    return value.isTextual() ? value.asText() : null;
  }
}
