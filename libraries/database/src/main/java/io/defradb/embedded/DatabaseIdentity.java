package io.defradb.embedded;

import io.defradb.acp.Principal;
import io.defradb.crypto.KeyType;
import io.defradb.db.Transaction;
import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalValue;
import io.defradb.db.local.RecordKind;
import io.defradb.db.local.Space;
import io.defradb.db.txn.StoreDatabase;
import io.defradb.identity.Identity;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The identity that signs the commits of an embedded database and owns its protected documents. It
 * is the application's signing key, or else the key that was generated for joining a fleet.
 * Thread-safe.
 */
final class DatabaseIdentity {
  private static final LocalValue<Identity> STORED =
      LocalValue.of(
          RecordKind.FLEET_IDENTITY, Codec.ofBytes(Identity::toStored, Identity::fromStored));

  private final StoreDatabase database;
  private final RandomGenerator random;
  private volatile @Nullable Identity identity;

  /** Loads the stored identity if {@code configured} is {@code null}. */
  DatabaseIdentity(StoreDatabase database, @Nullable Identity configured, RandomGenerator random) {
    this.database = database;
    this.random = random;
    this.identity = configured;
    if (configured == null) {
      try (Transaction transaction = database.begin(true)) {
        Identity stored = STORED.get(transaction.local()).orElse(null);
        if (stored != null) {
          use(stored);
        } else if (isMember()) {
          database.expectSigner();
        }
      }
    }
  }

  /** Returns whether records of a fleet are stored. This needs no library of fleets. */
  boolean isMember() {
    try (Transaction transaction = database.begin(true)) {
      return Space.FLEET.exists(transaction.local());
    }
  }

  @Nullable Identity current() {
    return identity;
  }

  Principal principal() {
    Identity current = identity;
    return current == null ? Principal.ANONYMOUS : new Principal(current.did());
  }

  /** Generates and stores an identity, unless there is one. */
  synchronized void generateIfMissing() {
    if (identity == null) {
      Identity generated = Identity.generate(KeyType.SECP256K1, random);
      try (Transaction transaction = database.begin(false)) {
        STORED.set(transaction.local(), generated);
        transaction.commit();
      }
      database.sync(); // a fleet binds its certificate to the identity
      use(generated);
    }
  }

  private void use(Identity next) {
    database.signWith(next.privateKey());
    identity = next;
  }
}
