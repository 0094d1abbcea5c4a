package io.defradb.storage.sealed;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/**
 * The keys of an encrypted store.
 *
 * @param indexKey hides the values in index entries
 * @param former the master key of the epochs before {@code firstEpoch}; {@code null} if no value
 *     needs it
 * @param salts by epoch
 */
record StoreKeys(
    Bytes master,
    Bytes indexKey,
    @Nullable Bytes former,
    int firstEpoch,
    SortedMap<Integer, byte[]> salts) {

  int lastEpoch() {
    return salts.isEmpty() ? 0 : salts.lastKey();
  }

  /**
   * Returns a sealer that encrypts in the last epoch, and decrypts the values of all epochs. Call
   * it once per epoch, or nonces would repeat.
   */
  ValueSealer newSealer() {
    var derived = new ConcurrentHashMap<Integer, SecretKey>();
    return new ValueSealer(
        lastEpoch(), derive(lastEpoch()), epoch -> derived.computeIfAbsent(epoch, this::derive));
  }

  private SecretKey derive(int epoch) {
    byte[] salt = salts.get(epoch);
    if (salt == null) {
      throw new DefraException(
          ErrorCode.CORRUPT, "a stored value has an unknown epoch", "Epoch", epoch);
    }
    return new EpochKeys(former != null && epoch < firstEpoch ? former : master).derive(salt);
  }

  StoreKeys withoutFormer() {
    return new StoreKeys(master, indexKey, null, 0, salts.tailMap(firstEpoch));
  }

  /** Does not show the keys. */
  @Override
  public String toString() {
    return "StoreKeys[epoch=" + lastEpoch() + "]";
  }
}
