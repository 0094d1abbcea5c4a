package io.defradb.http.request;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.text.Utf8;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Parses the query string of an HTTP request's URL into percent-decoded parameters. */
final class QueryStringParser {
  private static final int PAIRS_MAX = 1024;

  private QueryStringParser() {}

  /**
   * Returns the values by name, in the order of the text.
   *
   * @throws DefraException a pair has an invalid escape or is not valid UTF-8, or there are too
   *     many
   */
  static Map<String, List<String>> parse(String target) {
    int start = target.indexOf('?');
    if (start < 0 || start == target.length() - 1) {
      return Map.of();
    }
    var values = new LinkedHashMap<String, List<String>>();
    int pairs = 0;
    for (int at = start + 1; at <= target.length(); pairs++) {
      if (pairs == PAIRS_MAX) {
        throw new DefraException(
            ErrorCode.INVALID_ARGUMENT, "the URL has too many parameters", "Max", PAIRS_MAX);
      }
      int end = target.indexOf('&', at);
      end = end < 0 ? target.length() : end;
      add(target.substring(at, end), values);
      at = end + 1;
    }
    return values;
  }

  /** Returns whether every escape of a path is valid. */
  static boolean isWhole(String path) {
    return path.indexOf('%') < 0 || bytes(path).isPresent();
  }

  private static void add(String pair, Map<String, List<String>> values) {
    if (pair.isEmpty()) {
      return;
    }
    int equals = pair.indexOf('=');
    String name = decode(equals < 0 ? pair : pair.substring(0, equals));
    String value = decode(equals < 0 ? "" : pair.substring(equals + 1));
    values.computeIfAbsent(name, _ -> new ArrayList<>()).add(value);
  }

  private static String decode(String text) {
    if (text.indexOf('%') < 0) {
      return text.replace('+', ' ');
    }
    byte[] utf8 =
        bytes(text)
            .orElseThrow(() ->
                new DefraException(
                    ErrorCode.INVALID_ARGUMENT,
                    "a parameter of the URL has an invalid escape; write % as %25"));
    if (Utf8.firstInvalid(utf8) >= 0) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "a parameter of the URL is not valid UTF-8", "Value", text);
    }
    return new String(utf8, StandardCharsets.UTF_8);
  }

  /** Decodes the escapes of a text; empty if one is invalid. */
  private static Optional<byte[]> bytes(String text) {
    byte[] given = text.getBytes(StandardCharsets.UTF_8);
    var bytes = new ByteArrayOutputStream(given.length);
    for (int at = 0; at < given.length; at++) {
      if (given[at] == '%') {
        int high = at + 2 < given.length ? Character.digit(given[at + 1], 16) : -1;
        int low = high < 0 ? -1 : Character.digit(given[at + 2], 16);
        if (low < 0) {
          return Optional.empty();
        }
        bytes.write(16 * high + low);
        at += 2;
      } else {
        bytes.write(given[at] == '+' ? ' ' : given[at]);
      }
    }
    return Optional.of(bytes.toByteArray());
  }
}
