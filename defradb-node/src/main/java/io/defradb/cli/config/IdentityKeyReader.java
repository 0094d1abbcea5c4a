package io.defradb.cli.config;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.command.Console;
import io.defradb.crypto.KeyType;
import io.defradb.identity.Identity;
import io.defradb.json.JsonTrees;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Reads the private key that a user passes to a CLI command, as with {@code --identity}, from a key
 * file or from hex digits. The file was written by {@code identity new} or contains hex digits.
 * Every program on the machine can see digits given as an argument in the process list.
 */
public final class IdentityKeyReader {
  private static final Pattern DIGITS = Pattern.compile("\\p{XDigit}+");

  private IdentityKeyReader() {}

  /** Returns the hex digits without checking them. */
  public static String hex(Console console, String given) {
    return read(console, given).path("PrivateKey").asText(given);
  }

  /**
   * Returns the identity in a file that names the type of its key; empty for anything else, whose
   * type is unknown.
   */
  public static Optional<Identity> typed(Console console, String given) {
    return read(console, given).has("KeyType")
        ? Optional.of(identity(console, given))
        : Optional.empty();
  }

  /** Returns the identity. Throws INVALID_KEY if the text is neither a file nor a key. */
  public static Identity identity(Console console, String given) {
    JsonNode file = read(console, given);
    KeyType type = KeyType.byWord(file.path("KeyType").asText(KeyType.SECP256K1.word()));
    return Identity.parse(type, file.path("PrivateKey").asText(given));
  }

  /**
   * Reads a file as printed by {@code identity new}; a missing node if the text does not name a
   * file and is no exported key.
   */
  private static JsonNode read(Console console, String given) {
    if (!isFile(console, given)) {
      return exported(given).orElse(JsonNodeFactory.instance.missingNode());
    }
    String text = console.readFile(given).strip();
    if (DIGITS.matcher(text).matches()) {
      return exported(text).orElse(JsonNodeFactory.instance.objectNode().put("PrivateKey", text));
    }
    try {
      JsonNode file = JsonTrees.parseFirst(text.getBytes(StandardCharsets.UTF_8));
      if (file.path("PrivateKey").isTextual()) {
        return file;
      }
    } catch (IOException e) {
      // The error below omits the text, which may contain a part of the key.
    }
    throw new CommandException(
        given + " holds no private key: make one with 'defradb identity new'");
  }

  /** Reads the output of {@code keyring export}, which begins with the type of the key. */
  private static Optional<JsonNode> exported(String digits) {
    for (KeyType type : KeyType.values()) {
      String prefix = HexFormat.of().formatHex(Identity.storedPrefix(type));
      if (digits.startsWith(prefix)) {
        return Optional.of(
            JsonNodeFactory.instance
                .objectNode()
                .put("KeyType", type.word())
                .put("PrivateKey", digits.substring(prefix.length())));
      }
    }
    return Optional.empty();
  }

  private static boolean isFile(Console console, String given) {
    try {
      return !given.isEmpty()
          && !DIGITS.matcher(given).matches()
          && Files.exists(console.folder().resolve(given));
    } catch (InvalidPathException noName) {
      return false;
    }
  }
}
