package io.defradb.db.backup;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Sha256;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.TreeSet;

/**
 * Computes a digest of the documents of a JSON export, by which an import notices edits. It ignores
 * what a formatter changes: white space, escapes, the form of numbers, and the order of keys and
 * documents. See docs/formats/history.md.
 */
final class ValuesDigest {
  private final MessageDigest hash = Sha256.newDigest();
  private BigInteger sum = BigInteger.ZERO;

  void add(BackupDocument document) {
    add('"', document.collection());
    add('"', document.formerId() == null ? "" : document.formerId().text());
    add('"', document.newId() == null ? "" : document.newId().text());
    add(document.fields());
    sum = sum.add(new BigInteger(1, hash.digest()));
  }

  private void add(JsonNode value) {
    if (value.isObject()) {
      add('{', Integer.toString(value.size()));
      var names = new TreeSet<String>();
      value.fieldNames().forEachRemaining(names::add);
      for (String name : names) {
        add('"', name);
        add(value.path(name));
      }
    } else if (value.isArray()) {
      add('[', Integer.toString(value.size()));
      value.forEach(this::add);
    } else if (value.isNumber()) {
      add('#', value.decimalValue().stripTrailingZeros().toString());
    } else {
      add(value.isTextual() ? '"' : '#', value.asText());
    }
  }

  /** Adds a token, which ends with a byte that UTF-8 does not have. */
  private void add(char kind, String text) {
    hash.update((byte) kind);
    hash.update(text.getBytes(StandardCharsets.UTF_8));
    hash.update((byte) 0xff);
  }

  Bytes result() {
    return Bytes.wrap(sum.toByteArray());
  }
}
