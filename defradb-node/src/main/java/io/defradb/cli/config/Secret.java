package io.defradb.cli.config;

import io.defradb.cli.command.Call;
import io.defradb.cli.command.CommandException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * A password that protects stored keys. The syntax of the secret file can alter it, and the user
 * could then not open the keys with the password that they have kept. So a shortened password
 * protects nothing new, and keys that it protects already open with a warning.
 */
public final class Secret {
  private static final Pattern PASTED =
      Pattern.compile("^[\\p{Pi}\\p{Pf}\\p{Z}\\p{C}]|[\\p{Pi}\\p{Pf}\\p{Z}\\p{C}]\\z");

  private static final Pattern LOOKALIKE =
      Pattern.compile("\\p{IsLatin}\\p{Mn}|.[\\p{Z}\\p{C}&&[^ ]].");

  private final Call call;
  private final String name;
  private final String file;
  private final DotEnv.Entry entry;

  /**
   * Creates the secret of a variable.
   *
   * @param file the name of the secret file
   */
  Secret(Call call, String name, String file, DotEnv.Entry entry) {
    this.call = call;
    this.name = name;
    this.file = file;
    this.entry = entry;
  }

  /** Returns whether the user has given a password. */
  public boolean isGiven() {
    return !entry.value().isEmpty() || entry.isShortened();
  }

  /** Returns the password for new keys. Throws if the secret file has lost a part of it. */
  public String forNew() {
    if (entry.isShortened()) {
      throw new CommandException(describe(name, file, entry));
    }
    warnIfAltered();
    if (PASTED.matcher(entry.value()).find()) {
      call.warn(
          name
              + " begins or ends with a typographic quote or an invisible character, which is a part of the password");
    }
    if (LOOKALIKE.matcher(entry.value()).find()) {
      call.warn(
          name
              + " has an invisible character, an unusual space or a separate accent, which you could not type from a printed copy");
    }
    return entry.value();
  }

  /**
   * Returns the reading of the password that opens existing keys, or the usual one if none does.
   *
   * @param opens tests a reading; not called if only the usual one exists
   * @param subject what the password protects, such as {@code the keyring}
   * @param remedy how the user gets keys under the complete password
   */
  public String forExisting(Predicate<String> opens, String subject, String remedy) {
    warnIfAltered();
    Set<String> readings = readings();
    String found =
        readings.equals(Set.of(entry.value()))
            ? null
            : readings.stream().filter(opens).findFirst().orElse(null);
    if (found == null) {
      return entry.value();
    }
    if (found.equals(entry.value()) ? entry.isShortened() : !found.equals(entry.written())) {
      call.warn(
          "%s is not protected by %s as it is written, but by what a secret file has made of it. %s"
              .formatted(subject, name, remedy));
    }
    return found;
  }

  /** Returns the value, the text, and the values that a secret file would make of that text. */
  private Set<String> readings() {
    Set<String> readings = new LinkedHashSet<>(List.of(entry.value()));
    if (entry.alteration() != null) {
      readings.add(entry.written());
    }
    String text = entry.alteration() == null ? entry.value() : entry.written();
    for (String quote : List.of("", "\"", "'")) {
      try {
        readings.add(DotEnv.parse("A=" + quote + text + quote).getOrDefault("A", ""));
      } catch (CommandException invalid) {
        // Such a file was rejected, so it has protected no keys.
      }
    }
    readings.remove("");
    if (!entry.value().isEmpty()) { // a Kubernetes secret from a file keeps its last line break
      readings.add(entry.value() + "\n");
    }
    return readings;
  }

  private void warnIfAltered() {
    if (entry.alteration() != null) {
      call.warn(describe(name, file, entry));
    }
  }

  /** Describes how the secret file has altered a variable, without any part of its value. */
  static String describe(String name, String file, DotEnv.Entry entry) {
    return ("%s in %s is not used as it is written: %s. Put exactly the intended value in single"
            + " quotes, or set the variable in the environment")
        .formatted(name, file, Objects.requireNonNull(entry.alteration()).reason);
  }
}
