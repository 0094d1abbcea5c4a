package io.defradb.db;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import org.junit.jupiter.api.Test;

class ConflictRetryTest {
  private int attempts;

  @Test
  void givenAsManyConflictsAsRetries_whenRun_thenTheLastAttemptSucceeds() {
    assertThat(new ConflictRetry(2).run(() -> failUntil(3, ErrorCode.TXN_CONFLICT))).isEqualTo(3);
  }

  @Test
  void givenMoreConflictsThanRetries_whenRun_thenTheConflictIsReported() {
    assertThatThrownBy(() -> new ConflictRetry(2).run(() -> failUntil(4, ErrorCode.TXN_CONFLICT)))
        .isInstanceOfSatisfying(
            DefraException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.TXN_CONFLICT));
    assertThat(attempts).isEqualTo(3);
  }

  @Test
  void givenAnotherError_whenRun_thenThereIsOneAttempt() {
    assertThatThrownBy(() -> new ConflictRetry(2).run(() -> failUntil(2, ErrorCode.BUSY)))
        .isInstanceOf(DefraException.class);
    assertThat(attempts).isOne();
  }

  private int failUntil(int successful, ErrorCode code) {
    if (++attempts < successful) {
      throw new DefraException(code, "attempt " + attempts);
    }
    return attempts;
  }
}
