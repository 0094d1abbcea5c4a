package io.defradb.acp;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * Builds the keys under which access control policies, owners and relationships are stored in the
 * key-value store. Texts within a key are preceded by their length (u32), so that no two keys are
 * the same.
 *
 * <pre>
 * documents, node        domain u8 (1, 2) | ...
 *   last policy number     1
 *   policy                 2 | ID, 32 bytes
 *   owner of an object     3 | policy number u32 | resource | object
 *   relationship           4 | policy number u32 | resource | object | relation | actor
 *   state of the node      5
 *   origin of an owner     6 | policy number u32 | resource | object
 *   revocations            7 | policy number u32 | resource | object | relation | actor
 *   replica ID             8
 *   enabled by a fleet     9
 *   last revocation       10 | policy number u32 | resource | object | relation | actor
 * </pre>
 */
enum AccessKeys {
  DOCUMENTS(1),
  NODE(2);

  private static final int NUMBER = 1;
  private static final int POLICY = 2;
  private static final int OWNER = 3;
  private static final int RELATIONSHIP = 4;
  private static final int STATE = 5;
  private static final int ORIGIN = 6;
  private static final int REVOCATION = 7;
  private static final int REPLICA = 8;
  private static final int ENABLED = 9;
  private static final int REVOKED_AT = 10;

  private final int domain;

  AccessKeys(int domain) {
    this.domain = domain;
  }

  byte[] number() {
    return new byte[] {(byte) domain, NUMBER};
  }

  /**
   * @param id 64 hex digits
   */
  byte[] policy(String id) {
    return ByteBuffer.allocate(34)
        .put((byte) domain)
        .put((byte) POLICY)
        .put(HexFormat.of().parseHex(id))
        .array();
  }

  byte[] owner(int policyNumber, String resource, String object) {
    return key(OWNER, policyNumber, resource, object);
  }

  byte[] relationship(
      int policyNumber, String resource, String object, String relation, String actor) {
    return key(RELATIONSHIP, policyNumber, resource, object, relation, actor);
  }

  /** Returns the prefix of the keys of all relationships of a resource, or of an object in it. */
  byte[] relationships(int policyNumber, String... resourceAndObject) {
    return key(RELATIONSHIP, policyNumber, resourceAndObject);
  }

  /** Returns the prefix of the keys of all owners in a resource. */
  byte[] owners(int policyNumber, String resource) {
    return key(OWNER, policyNumber, resource);
  }

  /**
   * Returns the key for the last revocation of a relationship, or the prefix with its first texts.
   */
  byte[] revokedAt(int policyNumber, String... texts) {
    return key(REVOKED_AT, policyNumber, texts);
  }

  byte[] state() {
    return new byte[] {(byte) domain, STATE};
  }

  byte[] origin(int policyNumber, String resource, String object) {
    return key(ORIGIN, policyNumber, resource, object);
  }

  byte[] revocation(
      int policyNumber, String resource, String object, String relation, String actor) {
    return key(REVOCATION, policyNumber, resource, object, relation, actor);
  }

  /** Returns the prefix of the keys of all revocations of a resource, or of an object in it. */
  byte[] revocations(int policyNumber, String... resourceAndObject) {
    return key(REVOCATION, policyNumber, resourceAndObject);
  }

  byte[] replica() {
    return new byte[] {(byte) domain, REPLICA};
  }

  byte[] enabled() {
    return new byte[] {(byte) domain, ENABLED};
  }

  /** Returns the texts of a key from the byte {@code offset} on. */
  static List<String> texts(byte[] key, int offset) {
    ByteBuffer in = ByteBuffer.wrap(key).position(offset);
    List<String> texts = new ArrayList<>();
    while (in.hasRemaining()) {
      byte[] bytes = new byte[in.getInt()];
      in.get(bytes);
      texts.add(new String(bytes, StandardCharsets.UTF_8));
    }
    return texts;
  }

  private byte[] key(int kind, int policyNumber, String... texts) {
    var out = new ByteArrayOutputStream();
    out.write(domain);
    out.write(kind);
    out.writeBytes(ByteBuffer.allocate(4).putInt(policyNumber).array());
    for (String text : texts) {
      byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
      out.writeBytes(ByteBuffer.allocate(4).putInt(bytes.length).array());
      out.writeBytes(bytes);
    }
    return out.toByteArray();
  }
}
