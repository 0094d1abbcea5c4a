package io.defradb.backup;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.crypto.AesGcm;
import io.defradb.crypto.Hmac;
import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.json.JsonTrees;
import io.defradb.multiformats.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.bouncycastle.crypto.generators.SCrypt;

/**
 * Identifies the keys of a node's keyring that a restore needs, and optionally holds them under a
 * passphrase.
 *
 * @param fingerprints by the names of the keys
 * @param sealed the encrypted keys in Base64; empty = not included
 */
public record BackupKeys(SortedMap<String, String> fingerprints, String sealed) {
  private static final int SALT_BYTES = 16;
  private static final int HEAD_BYTES = SALT_BYTES + AesGcm.NONCE_BYTES;
  private static final byte[] CONTEXT = "defradb/backup/1".getBytes(StandardCharsets.US_ASCII);

  /** Describes keys without including them. */
  public static BackupKeys of(Map<String, Bytes> keys) {
    SortedMap<String, String> fingerprints = new TreeMap<>();
    keys.forEach((name, key) -> fingerprints.put(name, fingerprint(key)));
    return new BackupKeys(fingerprints, "");
  }

  /** Returns a short text that identifies a key and does not reveal it. */
  public static String fingerprint(Bytes key) {
    return HexFormat.of().formatHex(Hmac.sha256(CONTEXT, key.toArray()), 0, 8);
  }

  public boolean areIncluded() {
    return !sealed.isEmpty();
  }

  /** Describes and includes keys. {@code random} is a cryptographic source. */
  static BackupKeys seal(Map<String, Bytes> keys, String passphrase, RandomGenerator random) {
    byte[] head = new byte[HEAD_BYTES];
    random.nextBytes(head);
    byte[] plain = write(new JsonWriter(), keys).toBytes();
    byte[] cipherText = AesGcm.seal(derive(passphrase, head), nonce(head), CONTEXT, plain);
    byte[] all =
        ByteBuffer.allocate(head.length + cipherText.length).put(head).put(cipherText).array();
    return new BackupKeys(of(keys).fingerprints, Base64.getEncoder().encodeToString(all));
  }

  /**
   * Returns the included keys.
   *
   * @throws DefraException DECRYPTION_FAILED
   */
  public SortedMap<String, Bytes> open(String passphrase) throws IOException {
    byte[] all = Base64.getDecoder().decode(sealed);
    byte[] cipherText = Arrays.copyOfRange(all, HEAD_BYTES, all.length);
    try {
      return read(
          JsonTrees.parse(AesGcm.open(derive(passphrase, all), nonce(all), CONTEXT, cipherText)));
    } catch (DefraException wrong) {
      throw new DefraException(
          ErrorCode.DECRYPTION_FAILED, "the passphrase does not open the keys of the backup");
    }
  }

  private static byte[] derive(String passphrase, byte[] head) {
    byte[] secret = passphrase.getBytes(StandardCharsets.UTF_8);
    return SCrypt.generate(secret, Arrays.copyOf(head, SALT_BYTES), 1 << 15, 8, 3, 32);
  }

  private static byte[] nonce(byte[] head) {
    return Arrays.copyOfRange(head, SALT_BYTES, HEAD_BYTES);
  }

  static JsonWriter write(JsonWriter json, Map<String, Bytes> keys) {
    json.beginObject();
    keys.forEach((name, key) -> json.name(name).string(key.toHex()));
    return json.endObject();
  }

  static SortedMap<String, Bytes> read(JsonNode json) {
    SortedMap<String, Bytes> keys = new TreeMap<>();
    for (Map.Entry<String, JsonNode> key : json.properties()) {
      keys.put(key.getKey(), Bytes.wrap(HexFormat.of().parseHex(key.getValue().asText())));
    }
    return keys;
  }
}
