package io.defradb.cli.command;

import io.defradb.text.MalformedTextException;
import io.defradb.text.TextEncoding;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads the CLI's arguments and environment variables as UTF-8, so that non-ASCII text is not
 * corrupted under a Linux locale with another encoding. Java decodes both by the locale, and
 * replaces what it cannot express by U+FFFD; Linux still has the original bytes.
 */
public final class ProcessText {
  private static final char LOST = '\ufffd';
  private static final String PREFIX = "DEFRA_";

  private final boolean isLocaleUtf8;
  private final Path process;

  /**
   * @param localeEncoding the encoding in which Java decodes arguments and variables
   * @param process directory of the process in Linux's {@code /proc}; missing on other systems
   */
  ProcessText(String localeEncoding, Path process) {
    this.isLocaleUtf8 = localeEncoding.equalsIgnoreCase(StandardCharsets.UTF_8.name());
    this.process = process;
  }

  private static ProcessText ofThis() {
    return new ProcessText(System.getProperty("sun.jnu.encoding", ""), Path.of("/proc/self"));
  }

  /**
   * Returns the arguments of this process.
   *
   * @param decoded arguments as Java decoded them
   * @throws CommandException if one is not valid UTF-8
   */
  public static String[] arguments(String[] decoded) {
    return ofThis().read(decoded);
  }

  /**
   * Returns the environment variables of this process. Throws if one of DefraDB's is not valid
   * UTF-8.
   */
  static Map<String, String> environment() {
    return ofThis().read(System.getenv());
  }

  String[] read(String[] decoded) {
    String[] arguments = decoded.clone();
    List<byte[]> raw = null;
    for (int i = 0; i < arguments.length; i++) {
      if (isDoubtful(arguments[i])) {
        raw = raw == null ? raw("cmdline") : raw;
        int at = raw.size() - arguments.length + i; // raw contains the JVM's options, too
        arguments[i] = text("argument " + (i + 1), at < 0 ? null : raw.get(at), arguments[i]);
      }
    }
    return arguments;
  }

  Map<String, String> read(Map<String, String> decoded) {
    if (decoded.values().stream().noneMatch(this::isDoubtful)) {
      return decoded;
    }
    Map<String, byte[]> raw = new HashMap<>();
    for (byte[] variable : raw("environ")) {
      String text = new String(variable, StandardCharsets.ISO_8859_1); // one character per byte
      int equals = text.indexOf('=');
      if (equals > 0) {
        byte[] value = text.substring(equals + 1).getBytes(StandardCharsets.ISO_8859_1);
        raw.put(text.substring(0, equals), value);
      }
    }
    Map<String, String> environment = new HashMap<>(decoded);
    environment.replaceAll(
        (name, value) -> isDoubtful(value) ? variable(name, raw.get(name), value) : value);
    return environment;
  }

  /** Decodes a variable. Variables of other programs may be in any encoding. */
  private static String variable(String name, byte @Nullable [] raw, String decoded) {
    try {
      return text("the variable " + name, raw, decoded);
    } catch (CommandException notUtf8) {
      if (name.startsWith(PREFIX)) {
        throw notUtf8;
      }
      return decoded;
    }
  }

  private boolean isDoubtful(String decoded) {
    return isLocaleUtf8
        ? decoded.indexOf(LOST) >= 0
        : !StandardCharsets.US_ASCII.newEncoder().canEncode(decoded);
  }

  private static String text(String name, byte @Nullable [] raw, String decoded) {
    try {
      if (raw != null) {
        return TextEncoding.decode(raw);
      }
    } catch (MalformedTextException e) {
      throw notUtf8(name, e);
    }
    if (decoded.indexOf(LOST) >= 0) {
      throw notUtf8(name, null);
    }
    return decoded;
  }

  /** Returns an error without the text, which may be a secret. */
  private static CommandException notUtf8(String name, @Nullable Throwable cause) {
    return new CommandException(
        name + " is not valid UTF-8: it was probably typed or saved in another encoding", cause);
  }

  /**
   * Returns the texts that Linux passed to the process, without their final NUL; empty on other
   * systems.
   */
  private List<byte[]> raw(String file) {
    List<byte[]> texts = new ArrayList<>();
    try {
      byte[] all = Files.readAllBytes(process.resolve(file));
      int start = 0;
      for (int at = 0; at < all.length; at++) {
        if (all[at] == 0) {
          texts.add(Arrays.copyOfRange(all, start, at));
          start = at + 1;
        }
      }
    } catch (IOException notLinux) {
      return List.of();
    }
    return texts;
  }
}
