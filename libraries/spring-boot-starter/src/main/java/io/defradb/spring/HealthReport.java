package io.defradb.spring;

import io.defradb.client.DefraClient;
import io.defradb.embedded.EmbeddedDatabase;
import io.defradb.embedded.sync.Sync;
import io.defradb.embedded.sync.SyncProblem;
import io.defradb.embedded.sync.SyncStatus;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.springframework.beans.factory.ListableBeanFactory;

/**
 * The health of an application's DefraDB beans, independent of the version of Spring Boot. The sync
 * only adds details, because an application must keep working while it is offline.
 *
 * @param details a description of each bean, by its name
 */
record HealthReport(boolean isUp, Map<String, Object> details) {
  private static final int PROBLEMS_MAX = 10;

  static HealthReport check(ListableBeanFactory beans) {
    Map<String, Optional<String>> failures = new LinkedHashMap<>();
    beans
        .getBeansOfType(EmbeddedDatabase.class)
        .forEach((name, database) -> failures.put(name, failure(database)));
    beans
        .getBeansOfType(DefraClient.class)
        .forEach((name, client) -> failures.put(name, failure(client)));
    Map<String, Object> details = new LinkedHashMap<>();
    failures.forEach((name, failure) -> details.put(name, failure.orElse("available")));
    beans
        .getBeansOfType(Sync.class)
        .forEach((name, sync) -> details.put(name, describe(sync.status())));
    return new HealthReport(failures.values().stream().allMatch(Optional::isEmpty), details);
  }

  private static Optional<String> failure(EmbeddedDatabase database) {
    try {
      return database.storeFailure().map(failure -> failure.code() + ": " + failure.getMessage());
    } catch (IllegalStateException closed) {
      return Optional.of("the database is closed");
    }
  }

  private static Optional<String> failure(DefraClient client) {
    try {
      return client.isHealthy()
          ? Optional.empty()
          : Optional.of("the node is unavailable, or its store has failed");
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      return Optional.of("the check was interrupted");
    }
  }

  private static Map<String, Object> describe(SyncStatus status) {
    return Map.of(
        "state",
        status.state().name(),
        "pending",
        status.pending(),
        "peers",
        status.peers(),
        "problems",
        status.problems().stream().limit(PROBLEMS_MAX).map(SyncProblem::toString).toList());
  }
}
