package io.defradb.http.tls;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.error.FileReason;
import io.defradb.text.MalformedTextException;
import io.defradb.text.TextEncoding;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A snapshot of the contents of the server's TLS certificate and key files (PEM), compared with a
 * later snapshot to detect a renewal.
 *
 * @param certificate the chain, leaf first, as Let's Encrypt's clients write {@code fullchain.pem}
 * @param key the leaf's private key
 * @param names description of both files for messages
 */
record TlsFiles(String certificate, String key, String names) {

  /**
   * Reads both files, and identifies them by their PEM headings.
   *
   * @throws DefraException INVALID_CONFIG if one cannot be read
   */
  static TlsFiles read(TlsSettings files) {
    String first = text(files.first());
    String second = text(files.second());
    boolean isSwapped = holdsKey(first) && !holdsKey(second);
    return new TlsFiles(
        isSwapped ? second : first,
        isSwapped ? first : second,
        "Certificate: "
            + (isSwapped ? files.second() : files.first())
            + ", Key: "
            + (isSwapped ? files.first() : files.second()));
  }

  private static boolean holdsKey(String pem) {
    return pem.contains("PRIVATE KEY-----");
  }

  private static String text(Path file) {
    try {
      byte[] pem = TextEncoding.toUncheckedUtf8(Files.readAllBytes(file));
      return new String(pem, StandardCharsets.ISO_8859_1); // comments can have any encoding
    } catch (MalformedTextException e) {
      throw new DefraException(ErrorCode.INVALID_CONFIG, "open " + file + ": " + e.getMessage(), e);
    } catch (IOException unreadable) {
      throw new DefraException(
          ErrorCode.INVALID_CONFIG, "open " + file + ": " + FileReason.of(unreadable));
    }
  }
}
