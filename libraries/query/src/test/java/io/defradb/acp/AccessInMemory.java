package io.defradb.acp;

import io.defradb.multiformats.Bytes;
import io.defradb.v019.policy.PolicyText;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Stores the data of access control in memory. */
final class AccessInMemory implements AccessStore {
  private final Map<Bytes, byte[]> entries = new HashMap<>();

  /** Returns access control without any data. */
  static DocumentAccess begin() {
    return new LocalAccessControl(
            true, PublicDocuments.ALLOWED, () -> Instant.EPOCH, new PolicyText())
        .within(new AccessInMemory());
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    return entries.get(Bytes.wrap(key));
  }

  @Override
  public void put(byte[] key, byte[] value) {
    entries.put(Bytes.wrap(key), value);
  }

  @Override
  public void delete(byte[] key) {
    entries.remove(Bytes.wrap(key));
  }

  @Override
  public void deleteAll(byte[] prefix) {
    entries.keySet().removeIf(key -> key.toHex().startsWith(Bytes.wrap(prefix).toHex()));
  }
}
