package io.defradb.cli.start;

import io.defradb.crypto.AesGcm;
import io.defradb.crypto.KeyType;
import io.defradb.crypto.PrivateKey;
import io.defradb.v019.json.JsonBody;

/**
 * Shortens a node's start by initializing the JSON parser and the ciphers, which the keyring needs,
 * on a second core while the settings are read. It uses no real keys, and no class that logs,
 * because logging is not configured yet.
 */
final class Preloader {
  private static final int KEY_BYTES = 32;

  private Preloader() {}

  /** Starts the thread and returns at once. Does nothing on a machine with one core. */
  static void start() {
    if (Runtime.getRuntime().availableProcessors() > 1) {
      var thread = new Thread(Preloader::run, "preload");
      thread.setDaemon(true);
      thread.start();
    }
  }

  private static void run() {
    var _ = JsonBody.parse("{}");
    byte[] none = {};
    byte[] key = new byte[KEY_BYTES];
    var _ = PrivateKey.of(KeyType.ED25519, key);
    var _ = AesGcm.seal(key, new byte[AesGcm.NONCE_BYTES], none, none);
  }
}
