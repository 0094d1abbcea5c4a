package io.defradb.fleet.hub;

import io.defradb.crypto.KeyType;
import io.defradb.crypto.PrivateKey;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.signed.Charter;
import io.defradb.fleet.signed.Signed;
import io.defradb.fleet.state.FleetRecords;
import io.defradb.fleet.state.RecordBatch;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/** Performs the operations that need the fleet's private key. Thread-safe. */
public final class RootKey {
  private static final String PREFIX = "defradb-fleet-key:";

  private final FleetRecords records;
  private final FleetKeys keys;
  private final RandomGenerator random;

  /** Creates the operations. {@code random} must be cryptographically strong. */
  public RootKey(FleetRecords records, FleetKeys keys, RandomGenerator random) {
    this.records = records;
    this.keys = keys;
    this.random = random;
  }

  /** Generates and stores the key of a new fleet, and returns its first charter. */
  public Signed<Charter> found(Charter.CharterHub hub) {
    PrivateKey key = PrivateKey.generate(KeyType.ED25519, random);
    keys.add(key);
    return new Charter(PeerId.of(key.publicKey()), List.of(), 1, List.of(hub)).sign(key);
  }

  /** Returns whether the fleet's current key is on this node. */
  public boolean isPresent() {
    return keys.contains(records.require().charter().key());
  }

  /** Returns the key. Throws {@code INVALID_REQUEST} if it is not on this node. */
  PrivateKey require() {
    return keys.find(records.require().charter().key())
        .orElseThrow(() ->
            new DefraException(
                ErrorCode.INVALID_REQUEST,
                "the fleet's key is not on this hub; use the hub that has it, or run `defradb"
                    + " fleet key import`"));
  }

  /** Signs and adopts a charter with other hubs. */
  public synchronized void changeHubs(UnaryOperator<List<Charter.CharterHub>> change) {
    Charter charter = records.require().charter();
    Charter next = charter.withHubs(change.apply(charter.hubs()));
    records.merge(RecordBatch.ofCharter(next.sign(require()).record()));
  }

  /** Replaces the key. The new key is stored first, so a crash cannot leave the fleet without. */
  public synchronized void replace() {
    Charter charter = records.require().charter();
    PrivateKey current = require();
    PrivateKey next = PrivateKey.generate(KeyType.ED25519, random);
    keys.add(next);
    Charter replaced = charter.withKey(current, PeerId.of(next.publicKey()));
    records.merge(RecordBatch.ofCharter(replaced.sign(next).record()));
    keys.remove(charter.key());
  }

  public String export() {
    return PREFIX + require().raw().toHex();
  }

  /** Stores an exported key, if it is the current key. */
  public synchronized void add(String exported) {
    keys.add(parseCurrent(exported));
  }

  /** Deletes the key, if {@code exported} is a copy of it. */
  public synchronized void remove(String exported) {
    keys.remove(PeerId.of(parseCurrent(exported).publicKey()));
  }

  private PrivateKey parseCurrent(String exported) {
    String text = exported.strip();
    if (!text.matches(PREFIX + "\\p{XDigit}{128}")) {
      throw new DefraException(
          ErrorCode.INVALID_KEY, "the text is not a key that `defradb fleet key export` wrote");
    }
    PrivateKey key =
        PrivateKey.of(KeyType.ED25519, Bytes.hex(text.substring(PREFIX.length())).toArray());
    if (!PeerId.of(key.publicKey()).equals(records.require().charter().key())) {
      throw new DefraException(
          ErrorCode.INVALID_KEY, "the key belongs to another fleet, or has been replaced");
    }
    return key;
  }
}
