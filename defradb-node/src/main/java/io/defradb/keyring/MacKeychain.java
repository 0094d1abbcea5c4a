package io.defradb.keyring;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Stores generic passwords in the macOS Keychain through the program {@code security}. The Keychain
 * grants access to the program that has created an entry, and the Go node uses that program, too.
 */
record MacKeychain(String service, Path program) implements CredentialStore {
  private static final String BASE64_PREFIX = "go-keyring-base64:";
  private static final String HEX_PREFIX = "go-keyring-encoded:";
  private static final int NOT_FOUND_EXIT_CODE = 44;
  private static final int LINE_LENGTH_MAX = 4095;
  private static final int SECONDS_MAX = 60;

  /** The strings that the program reads and prints without escapes. */
  private static final Pattern PLAIN = Pattern.compile("[ -~&&[^\"'\\\\]]+");

  private static final Pattern ACCOUNT = Pattern.compile("\"acct\"<blob>=\"(.*)\"");

  @Override
  public Optional<String> read(String name) throws IOException {
    return run("", "find-generic-password", "-s", service, "-a", name, "-w")
        .map(output -> decode(output.strip()));
  }

  private static String decode(String stored) {
    String encoded = stored.substring(stored.indexOf(':') + 1);
    if (stored.startsWith(BASE64_PREFIX)) {
      return new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8);
    }
    return stored.startsWith(HEX_PREFIX)
        ? new String(HexFormat.of().parseHex(encoded), StandardCharsets.UTF_8)
        : stored;
  }

  /** Sends the command on standard input, because other users can see arguments. */
  @Override
  public void write(String name, String password) throws IOException {
    if (!PLAIN.matcher(service + name).matches()) {
      throw new IOException("names in the Keychain must be ASCII without quotes or backslashes");
    }
    String encoded = Base64.getEncoder().encodeToString(password.getBytes(StandardCharsets.UTF_8));
    String line =
        "add-generic-password -U -s '%s' -a '%s' -w %s\n"
            .formatted(service, name, BASE64_PREFIX + encoded);
    if (line.length() > LINE_LENGTH_MAX) {
      throw new IOException("the key is too large for the Keychain");
    }
    run(line, "-i");
  }

  @Override
  public void delete(String name) throws IOException {
    run("", "delete-generic-password", "-s", service, "-a", name);
  }

  @Override
  public List<String> names() throws IOException {
    return Stream.of(run("", "dump-keychain").orElse("").split("(?m)^keychain: "))
        .filter(entry -> entry.contains("\"svce\"<blob>=\"" + service + "\"\n"))
        .flatMap(entry -> ACCOUNT.matcher(entry).results())
        .map(account -> account.group(1))
        .toList();
  }

  /** Returns the program's output, or nothing if the entry does not exist. */
  private Optional<String> run(String input, String... arguments) throws IOException {
    var command = new ArrayList<>(List.of(program.toString()));
    command.addAll(List.of(arguments));
    Process process = new ProcessBuilder(command).start();
    CompletableFuture.delayedExecutor(SECONDS_MAX, TimeUnit.SECONDS, Runnable::run)
        .execute(process::destroyForcibly); // an interrupt does not end a read from a pipe
    try {
      try (OutputStream in = process.getOutputStream()) {
        in.write(input.getBytes(StandardCharsets.UTF_8));
      }
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      String error = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
      int code = process.waitFor();
      if (code != 0 && code != NOT_FOUND_EXIT_CODE) {
        throw new IOException(
            program
                + " exited with code "
                + code
                + ": "
                + error.replaceAll(BASE64_PREFIX + "\\S*", "").strip());
      }
      return code == 0 ? Optional.of(output) : Optional.empty();
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    } finally {
      process.destroyForcibly();
    }
  }
}
