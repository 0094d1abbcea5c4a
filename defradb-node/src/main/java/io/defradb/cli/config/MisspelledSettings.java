package io.defradb.cli.config;

import io.defradb.text.NearestName;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the unknown keys of {@code config.yaml}, and the variables that have no effect but were
 * meant as settings that concern security. Other programs share the environment, so other variables
 * are tolerated.
 */
final class MisspelledSettings {
  /** Matches a variable, also after a command of another shell, such as {@code set}. */
  private static final Pattern VARIABLE = Pattern.compile("(?i)(?:\\w+\\s+)?DEFRA(?:DB)?_(.+)");

  /**
   * Matches variables that concern security, whatever setting they were meant as. Kubernetes and
   * Docker create variables with {@code _SERVICE_} and {@code _PORT} for linked services.
   */
  private static final Pattern TELLING =
      Pattern.compile(
          "DEFRA_(?!.*(SERVICE_|PORT)).*(ACP|AUTH(?!OR)|AUDIT|TLS|SSL|OIDC|ENCRYPT|LOGIN).*");

  private static final Pattern SECTION = Pattern.compile("(?i)^([^.]*\\.|api_)");
  private static final Pattern PUNCTUATION = Pattern.compile("[^a-z0-9]");
  private static final String API = "api.";
  private static final int LETTERS_PER_TYPO = 6;

  private MisspelledSettings() {}

  /** Describes each mistake, with the setting that was probably meant. */
  static List<String> find(Collection<String> variables, Collection<String> keys) {
    Set<String> known =
        Arrays.stream(Setting.values())
            .flatMap(it -> Stream.of(it.key(), it.variable()))
            .collect(Collectors.toSet());
    List<String> unknown = UnknownSettings.find(variables, keys);
    List<String> mistakes = new ArrayList<>();
    for (String variable : new TreeSet<>(variables)) {
      Matcher name = VARIABLE.matcher(variable);
      if (name.matches() && (unknown.contains(variable) || !variable.startsWith("DEFRA_"))) {
        nearest(name.group(1))
            .filter(it -> !variables.contains(it.variable()))
            .map(it -> ": did you mean " + it.variable() + "?")
            .or(() -> Optional.of("").filter(_ -> TELLING.matcher(variable).matches()))
            .ifPresent(advice -> mistakes.add(variable + " is not a setting" + advice));
      }
    }
    for (String key : keys) {
      if (known.contains(key) || UnknownSettings.OF_REFERENCE.contains(key) || key.equals("tls")) {
        continue;
      }
      // A section without settings may hold values that the right section repeats.
      Optional<Setting> meant =
          nearest(key).filter(it -> unknown.contains(key) || !keys.contains(it.key()));
      if (meant.isPresent() || unknown.contains(key)) {
        mistakes.add(
            key
                + " in config.yaml is not a setting"
                + meant.map(it -> ": did you mean " + it.key() + "?").orElse(""));
      }
    }
    return mistakes;
  }

  /** Returns the setting whose key or flag resembles a name, with or without its section. */
  private static Optional<Setting> nearest(String name) {
    return Stream.concat(
            SecuritySettings.ALL.stream(),
            Stream.of(
                Setting.NO_MDNS,
                Setting.SUBNET,
                Setting.NO_ENCRYPTION,
                Setting.KEYRING_BACKEND,
                Setting.KEYRING_SECRET))
        .filter(it -> typos(name, it) < Integer.MAX_VALUE)
        .min(Comparator.comparingInt(it -> typos(name, it)));
  }

  /**
   * Returns the fewest typos between the spellings of both; the greatest integer if they are too
   * many.
   */
  private static int typos(String name, Setting setting) {
    int fewest = Integer.MAX_VALUE;
    for (String given : List.of(name, SECTION.matcher(name).replaceFirst(""))) {
      for (String right :
          List.of(
              setting.key(),
              setting.key().substring(setting.key().startsWith(API) ? API.length() : 0),
              Objects.requireNonNullElse(setting.flag(), setting.key()))) {
        int typos = NearestName.distance(letters(given), letters(right));
        if (typos <= letters(right).length() / LETTERS_PER_TYPO) {
          fewest = Math.min(fewest, typos);
        }
      }
    }
    return fewest;
  }

  private static String letters(String name) {
    return PUNCTUATION.matcher(name.toLowerCase(Locale.ROOT)).replaceAll("");
  }
}
