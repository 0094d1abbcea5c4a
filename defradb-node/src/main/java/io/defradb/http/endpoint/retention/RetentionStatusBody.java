package io.defradb.http.endpoint.retention;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.defradb.db.retention.RetentionStatus;
import io.defradb.db.retention.policy.PolicyJson;
import io.defradb.v019.json.JsonBody;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The status of a retention policy, as the HTTP API shows it.
 *
 * @param sizeBytes {@code null} unless the policy limits the size
 */
record RetentionStatusBody(
    String collection,
    PolicyJson policy,
    @Nullable Long sizeBytes,
    boolean full,
    long evictedDocuments,
    long cutCommits,
    long droppedDocuments,
    RetentionStatus.Amount ready,
    List<Waiting> waiting,
    boolean complete,
    List<String> problems) {
  record Waiting(String reason, @JsonUnwrapped RetentionStatus.Amount amount) {}

  static RetentionStatusBody of(RetentionStatus status) {
    String filter = status.policy().filter();
    return new RetentionStatusBody(
        status.collection(),
        PolicyJson.of(status.policy(), filter.isEmpty() ? null : JsonBody.parse(filter)),
        status.policy().maxBytes() > 0 ? status.sizeBytes() : null,
        status.isFull(),
        status.evictedDocuments(),
        status.cutCommits(),
        status.droppedDocuments(),
        status.ready(),
        status.waiting().entrySet().stream()
            .map(it -> new Waiting(it.getKey(), it.getValue()))
            .toList(),
        status.isComplete(),
        status.problems());
  }
}
