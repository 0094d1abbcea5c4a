package io.defradb.sourcehub;

import io.defradb.cache.LruMap;
import io.defradb.sourcehub.ObjectRights.Grant;
import io.defradb.sourcehub.chain.AcpQueries;
import io.defradb.sourcehub.chain.ChainErrors;
import io.defradb.sourcehub.wire.Acp;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The relationships of all objects of a resource in one block, with the chain's decisions for that
 * block. The chain is asked once for all objects that an actor has the same relationships to.
 * Thread-safe.
 */
final class ResourceView {
  private static final int DECISIONS_MAX = 10_000;
  private static final Pattern FOLLOWED = Pattern.compile("(\\w+)\\s*->");

  private final AcpQueries queries;
  private final ResourceId resource;
  private final long seq;
  private final long requestedNanos;
  private final long receivedNanos;
  private final long height;
  private final Map<String, ObjectRights> objects = new HashMap<>();
  private final Set<String> followed = new HashSet<>();
  private final Map<Question, Boolean> decisions =
      Collections.synchronizedMap(new LruMap<>(DECISIONS_MAX));

  private record Question(String did, String permission, List<Grant> grants) {}

  /**
   * Reads the newest block.
   *
   * @param seq the highest sequence number of the node's log before this call
   */
  ResourceView(AcpQueries queries, ResourceId resource, long seq) {
    this.queries = queries;
    this.resource = resource;
    this.seq = seq;
    this.requestedNanos = System.nanoTime();
    var records = queries.relationships(resource.policyId(), resource.name());
    this.receivedNanos = System.nanoTime();
    this.height = records.height();
    Map<String, String> permissions =
        queries.policy(resource.policyId(), height).map(resource::permissionsIn).orElse(null);
    if (permissions == null) {
      throw ChainErrors.implausible("it lacks the policy " + resource.policyId());
    }
    permissions
        .values()
        .forEach(expression ->
            FOLLOWED.matcher(expression).results().forEach(found -> followed.add(found.group(1))));
    group(records.value());
  }

  private void group(List<Acp.RelationshipRecord> records) {
    Map<String, List<Grant>> grants = new HashMap<>();
    Map<Grant, Grant> shared = new HashMap<>(); // most objects repeat a few long DIDs
    for (Acp.RelationshipRecord record : records) {
      Acp.Entity object = record.getRelationship().getObject();
      if (!object.getResource().equals(resource.name())) {
        throw ChainErrors.implausible("it has listed an object of another resource");
      }
      grants
          .computeIfAbsent(object.getId(), id -> new ArrayList<>())
          .add(shared.computeIfAbsent(Grant.of(record), same -> same));
    }
    grants.forEach((id, ofObject) -> objects.put(id, ObjectRights.of(id, ofObject)));
  }

  long height() {
    return height;
  }

  long ageNanos() {
    return System.nanoTime() - receivedNanos;
  }

  /** Returns whether the view was requested after a value of {@link System#nanoTime}. */
  boolean isNewerThan(long nanos) {
    return requestedNanos - nanos > 0;
  }

  /** Returns whether the view was requested after the log had reached a sequence number. */
  boolean isAfterEntry(long entrySeq) {
    return entrySeq <= seq;
  }

  /** Returns the registered objects by their IDs. */
  Map<String, ObjectRights> objects() {
    return Collections.unmodifiableMap(objects);
  }

  /** Returns {@code null} if the object is not registered. */
  @Nullable ObjectRights find(String objectId) {
    return objects.get(objectId);
  }

  /** Returns whether an actor has a permission; an object that is not registered grants none. */
  boolean isGranted(String objectId, String permission, String did, Runnable waiting) {
    ObjectRights rights = objects.get(objectId);
    if (rights == null) {
      return false;
    }
    var question = new Question(did, permission, rights.concerning(did, followed));
    Boolean decision = decisions.get(question);
    if (decision == null) {
      waiting.run();
      // In a later block, this object could have a grant that the others lack.
      decision =
          queries.verify(resource.policyId(), resource.object(objectId), permission, did, height);
      decisions.put(question, decision);
    }
    return decision;
  }
}
