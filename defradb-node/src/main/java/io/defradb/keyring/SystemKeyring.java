package io.defradb.keyring;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.identity.FileKeyring;
import io.defradb.identity.Keyring;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Stores a node's keys in the keyring of the operating system, in Base64 and under the Go node's
 * entry names. A replaced key remains as {@code .<name>.1}, {@code .<name>.2} and so on, because
 * data that was encrypted with it would otherwise be lost.
 *
 * <p>Methods throw {@code INVALID_CONFIG} if the keyring is missing, locked or does not respond.
 * Safe for use by many threads.
 */
public final class SystemKeyring implements Keyring {
  /** The time limit of an operation, within which a user may have to enter a password. */
  private static final Duration WAIT_MAX = Duration.ofMinutes(1);

  private final CredentialStore store;
  private final ThreadFactory threads;
  private final Duration waitMax;
  private @Nullable Set<String> knownNames;

  SystemKeyring(CredentialStore store, ThreadFactory threads, Duration waitMax) {
    this.store = store;
    this.threads = threads;
    this.waitMax = waitMax;
  }

  /**
   * Returns the keyring of the current user.
   *
   * @param namespace the service name of the entries
   * @param threads creates a daemon thread for each operation
   */
  public static Keyring open(String namespace, ThreadFactory threads) {
    if (!isPrintable(namespace)) {
      throw new DefraException(
          ErrorCode.INVALID_CONFIG,
          "keyring-namespace must not be empty or contain control characters");
    }
    return new SystemKeyring(platformStore(namespace), threads, WAIT_MAX);
  }

  private static CredentialStore platformStore(String namespace) {
    String system = System.getProperty("os.name", "");
    if (system.startsWith("Windows")) {
      return new WindowsCredentials(namespace);
    }
    return system.startsWith("Mac")
        ? new MacKeychain(namespace, Path.of("/usr/bin/security"))
        : new SecretService(namespace, System.getenv());
  }

  @Override
  public synchronized Optional<byte[]> get(String name) {
    requireName(name, isPrintable(name));
    Optional<String> stored = call(() -> store.read(name));
    remember(name, stored.isPresent());
    try {
      return stored.map(text -> Base64.getDecoder().decode(text.replaceAll("[\r\n]", "")));
    } catch (IllegalArgumentException malformed) { // its message quotes a part of the secret
      throw FileKeyring.damaged(
          name, new DefraException(ErrorCode.INVALID_KEY, "the entry is not Base64"));
    }
  }

  @Override
  public synchronized List<byte[]> replaced(String name) {
    return call(store::names).stream()
        .filter(stored -> stored.startsWith("." + name + "."))
        .flatMap(stored -> get(stored).stream())
        .toList();
  }

  @Override
  public synchronized void set(String name, byte[] key) {
    requireName(name, isPrintable(name) && !name.startsWith("."));
    String password = Base64.getEncoder().encodeToString(key);
    call(() -> {
      Optional<String> former = store.read(name);
      if (former.isPresent() && !former.get().equals(password)) {
        write(unusedBackupName(name), former.get());
      }
      write(name, password);
      return name;
    });
    remember(name, true);
  }

  private String unusedBackupName(String name) throws IOException {
    for (int number = 1; ; number++) {
      String backup = "." + name + "." + number;
      if (store.read(backup).isEmpty()) {
        return backup;
      }
    }
  }

  /** Writes an entry and reads it back, before the node encrypts anything with it. */
  private void write(String name, String password) throws IOException {
    store.write(name, password);
    if (!store.read(name).equals(Optional.of(password))) {
      throw new IOException("the entry " + name + " was not stored");
    }
  }

  @Override
  public synchronized void delete(String name) {
    requireName(name, isPrintable(name));
    call(() -> {
      store.delete(name);
      return name;
    });
    remember(name, false);
  }

  /**
   * Returns the names, which are listed only once. The status and the metrics of a fleet need them,
   * and must work after the user has locked the keyring.
   */
  @Override
  public synchronized List<String> names() {
    if (knownNames == null) {
      knownNames = new TreeSet<>(call(store::names));
    }
    return knownNames.stream().filter(name -> !name.startsWith(".")).toList();
  }

  private void remember(String name, boolean exists) {
    if (knownNames != null && exists) {
      knownNames.add(name);
    } else if (knownNames != null) {
      knownNames.remove(name);
    }
  }

  private <T> T call(Callable<T> operation) {
    var task = new FutureTask<>(operation);
    threads.newThread(task).start();
    try {
      return task.get(waitMax.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException failure) {
      Throwable cause = failure.getCause();
      throw unusable(String.valueOf(cause instanceof IOException ? cause.getMessage() : cause));
    } catch (TimeoutException late) {
      throw unusable(
          "it did not respond, or was not unlocked, within " + waitMax.toSeconds() + " s");
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw unusable("the operation was interrupted");
    } finally {
      task.cancel(true);
    }
  }

  private static DefraException unusable(String reason) {
    return new DefraException(
        ErrorCode.INVALID_CONFIG, "cannot use the system keyring", "Reason", reason);
  }

  private static boolean isPrintable(String name) {
    return !name.isBlank() && name.chars().noneMatch(Character::isISOControl);
  }

  private static void requireName(String name, boolean isValid) {
    if (!isValid) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, "invalid key name", "Name", name);
    }
  }
}
