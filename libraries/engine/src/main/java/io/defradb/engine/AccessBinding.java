package io.defradb.engine;

import io.defradb.db.Database;
import io.defradb.db.ExternalAccess;
import io.defradb.db.Transaction;
import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalValue;
import io.defradb.db.local.RecordKind;
import io.defradb.db.local.Space;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import org.jspecify.annotations.Nullable;

/**
 * Binds a store to the access control that protects its documents. Another one may have a policy
 * with the same ID, but would not know the owners, so that all documents would be public.
 */
final class AccessBinding {
  private static final LocalValue<String> NAME =
      LocalValue.of(RecordKind.ACCESS_BINDING, Codec.UTF8);
  private static final String LOCAL = "local";

  private AccessBinding() {}

  /**
   * Records the access control of a store.
   *
   * @param external {@code null} = the local engine
   * @throws DefraException INVALID_CONFIG if another one protects a collection
   */
  static void bind(Database database, @Nullable ExternalAccess external) {
    String wanted = external == null ? LOCAL : external.name();
    try (Transaction transaction = database.begin(true)) {
      String stored = NAME.get(transaction.local()).orElse(LOCAL);
      if (stored.equals(wanted)) {
        return;
      }
      if (transaction.catalog().all().stream().anyMatch(version -> version.policy() != null)) {
        throw new DefraException(
            ErrorCode.INVALID_CONFIG,
            "another access control protects the documents of this store",
            "Stored",
            stored,
            "Configured",
            wanted);
      }
      if (external != null && Space.FLEET.exists(transaction.local())) {
        throw new DefraException(
            ErrorCode.INVALID_CONFIG,
            "a member of a fleet needs the local access control",
            "Configured",
            wanted);
      }
    }
    try (Transaction transaction = database.begin(false)) {
      NAME.set(transaction.local(), wanted);
      transaction.commit();
    }
  }
}
