package io.defradb.testing;

import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDirDeletionStrategy;

/**
 * Deletes the folder of a {@code @TempDir}, and retries while a process still writes to it: one
 * that was just stopped, or a thread that ends late, can create a file during the deletion. Fails
 * if the writes do not end.
 */
public final class PatientDeletion implements TempDirDeletionStrategy {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @Override
  public DeletionResult delete(
      Path folder, AnnotatedElementContext element, ExtensionContext context) {
    try {
      return await()
          .atMost(PATIENCE)
          .until(
              () -> Standard.INSTANCE.delete(folder, element, context),
              DeletionResult::isSuccessful);
    } catch (ConditionTimeoutException e) {
      return DeletionResult.builder(folder).addFailure(folder, e).build();
    }
  }
}
