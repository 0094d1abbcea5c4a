package io.defradb.iceberg;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when change events cannot be written to the Iceberg table. The message explains the reason
 * to the user.
 */
public final class TableException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public TableException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
