package io.defradb.identity;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.error.FileReason;
import io.defradb.file.AbandonedFiles;
import io.defradb.file.FileSync;
import io.defradb.file.PrivateFiles;
import io.defradb.text.TextEncoding;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Stores a node's secret keys in a folder, with one password-encrypted file per key. The files have
 * the Go node's format. Only the owner has access to them.
 *
 * <p>A stored key survives a power failure, because data that was encrypted with it would otherwise
 * be lost. For the same reason a replaced key remains next to the new one, as {@code .<name>.1},
 * {@code .<name>.2} and so on. Opening the first key deliberately takes tens of milliseconds, and
 * so does every key whose salt differs from the previous one.
 */
public final class FileKeyring implements Keyring {
  private static final String PART = ".part";
  private static final Set<Character> SEPARATORS = Set.of('/', '\\', '\0');

  private final Path directory;
  private final DerivedKeyCache secret;

  /**
   * The secret as earlier builds misread it, which decoded it by the locale. Some keys were
   * encrypted with that.
   */
  private final List<DerivedKeyCache> misreadSecrets;

  private final RandomGenerator random;

  /**
   * Creates a keyring.
   *
   * @param directory folder of the keys, created with the first key
   * @param secret the password; an empty one throws {@code DECRYPTION_FAILED}
   * @param random a cryptographic source
   */
  public FileKeyring(Path directory, String secret, RandomGenerator random) {
    if (secret.isEmpty()) {
      throw missingSecret();
    }
    this.directory = directory;
    this.secret = new DerivedKeyCache(secret);
    this.misreadSecrets =
        Stream.of(StandardCharsets.US_ASCII, StandardCharsets.ISO_8859_1)
            .map(locale -> new String(secret.getBytes(StandardCharsets.UTF_8), locale))
            .filter(misread -> !misread.equals(secret))
            .map(DerivedKeyCache::new)
            .toList();
    this.random = random;
  }

  /** Creates the error for an empty secret. */
  public static DefraException missingSecret() {
    return new DefraException(ErrorCode.DECRYPTION_FAILED, "missing keyring secret");
  }

  /** Creates the error for a missing key. */
  public static DefraException notFound() {
    return new DefraException(ErrorCode.KEY_NOT_FOUND, "secret not found in keyring");
  }

  /** Creates the error for a key that exists but is unusable. */
  public static DefraException damaged(String name, DefraException cause) {
    return new DefraException(ErrorCode.INVALID_KEY, "key is damaged", Map.of("Name", name), cause);
  }

  @Override
  public Optional<byte[]> get(String name) {
    try {
      return Optional.of(open(TextEncoding.read(file(name))));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (IOException e) {
      throw failed("failed to read key", e);
    } catch (DefraException e) {
      throw e.code() == ErrorCode.INVALID_KEY ? damaged(name, e) : e;
    }
  }

  @Override
  public List<byte[]> replaced(String name) {
    String former = Pattern.quote("." + name + ".") + "\\d+";
    try (Stream<Path> files = Files.list(directory)) {
      List<byte[]> keys = new ArrayList<>();
      for (Path file : files.filter(it -> it.getFileName().toString().matches(former)).toList()) {
        keys.add(open(TextEncoding.read(file)));
      }
      return keys;
    } catch (NoSuchFileException e) {
      return List.of();
    } catch (IOException e) {
      throw failed("failed to read key", e);
    }
  }

  private byte[] open(String file) {
    try {
      return KeyFile.open(file, secret);
    } catch (DefraException wrongSecret) {
      if (wrongSecret.code() == ErrorCode.DECRYPTION_FAILED) {
        for (DerivedKeyCache misread : misreadSecrets) {
          try {
            return KeyFile.open(file, misread);
          } catch (DefraException alsoWrong) {
            wrongSecret.addSuppressed(alsoWrong);
          }
        }
      }
      throw wrongSecret;
    }
  }

  @Override
  public void set(String name, byte[] key) {
    Path file = file(name);
    try {
      PrivateFiles.makeFolder(directory);
      AbandonedFiles.deleteOld(directory, ".", PART);
      Path part = Files.createTempFile(directory, "." + name, PART, PrivateFiles.file());
      try {
        Files.writeString(
            part,
            KeyFile.seal(key, secret, random),
            StandardOpenOption.WRITE,
            StandardOpenOption.SYNC);
        keepFormer(file);
        Files.move(part, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        FileSync.sync(directory); // makes the new file name durable
      } finally {
        Files.deleteIfExists(part);
      }
    } catch (IOException e) {
      throw failed("failed to write key", e);
    }
  }

  @Override
  public void delete(String name) {
    try {
      if (Files.deleteIfExists(file(name))) {
        FileSync.sync(directory);
      }
    } catch (IOException e) {
      throw failed("failed to delete key", e);
    }
  }

  /**
   * Encrypts all keys, also the replaced ones, with another secret, and returns their number.
   * Nothing is changed unless every file opens with one of the two secrets, so a repeated call
   * completes an interrupted one. Use a new keyring afterwards.
   */
  public int changeSecret(String newSecret) {
    var next = new FileKeyring(directory, newSecret, random);
    try (Stream<Path> listed = Files.list(directory)) {
      Map<Path, byte[]> keys = new TreeMap<>();
      List<Path> abandoned = new ArrayList<>();
      for (Path file : listed.filter(Files::isRegularFile).toList()) {
        String name = file.getFileName().toString();
        if (name.startsWith(".") && name.endsWith(PART)) {
          abandoned.add(file);
        } else if (!name.startsWith(".") || name.matches(".+\\.\\d+")) {
          keys.put(file.toRealPath(), openWithEither(file, next));
        }
      }
      for (Path file : abandoned) {
        Files.delete(file);
      }
      for (Map.Entry<Path, byte[]> key : keys.entrySet()) {
        next.replace(key.getKey(), key.getValue());
      }
      return keys.size();
    } catch (IOException e) {
      throw failed("failed to change the secret", e);
    }
  }

  private byte[] openWithEither(Path file, FileKeyring other) throws IOException {
    String content = TextEncoding.read(file);
    try {
      return open(content);
    } catch (DefraException first) {
      try {
        return other.open(content);
      } catch (DefraException second) {
        throw new DefraException(
            first.code(),
            "a key opens with neither the current nor the new secret. Nothing was changed",
            "File",
            file);
      }
    }
  }

  /** Replaces a file without keeping its former content. It keeps its owner. */
  private void replace(Path file, byte[] key) throws IOException {
    Path folder = Objects.requireNonNull(file.getParent());
    Path part = Files.createTempFile(folder, "." + file.getFileName(), PART, PrivateFiles.file());
    try {
      Files.writeString(
          part,
          KeyFile.seal(key, secret, random),
          StandardOpenOption.WRITE,
          StandardOpenOption.SYNC);
      if (!Files.getOwner(part).equals(Files.getOwner(file))) {
        Files.setOwner(part, Files.getOwner(file));
      }
      Files.move(part, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
      FileSync.sync(folder);
    } finally {
      Files.deleteIfExists(part);
    }
  }

  private void keepFormer(Path file) throws IOException {
    if (Files.exists(file)) {
      int number = 1;
      while (Files.exists(former(file, number))) {
        number++;
      }
      Files.copy(file, former(file, number), StandardCopyOption.COPY_ATTRIBUTES);
      FileSync.sync(former(file, number));
    }
  }

  private Path former(Path file, int number) {
    return directory.resolve("." + file.getFileName() + "." + number);
  }

  @Override
  public List<String> names() {
    return namesIn(directory);
  }

  /** Returns the sorted names of the keys in a folder, which needs no secret. */
  public static List<String> namesIn(Path directory) {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(Files::isRegularFile)
          .map(file -> file.getFileName().toString())
          .filter(name -> !name.startsWith("."))
          .sorted()
          .toList();
    } catch (NoSuchFileException e) {
      return List.of();
    } catch (IOException e) {
      throw failed("failed to list keys", directory, e);
    }
  }

  private Path file(String name) {
    boolean hasSeparator = SEPARATORS.stream().anyMatch(it -> name.indexOf(it) >= 0);
    if (name.isBlank() || name.startsWith(".") || hasSeparator) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, "invalid key name", "Name", name);
    }
    return directory.resolve(name);
  }

  private DefraException failed(String text, IOException cause) {
    return failed(text, directory, cause);
  }

  private static DefraException failed(String text, Path directory, IOException cause) {
    return new DefraException(
        ErrorCode.STORAGE_FAILED,
        text,
        Map.of("Reason", directory + ": " + FileReason.of(cause)),
        cause);
  }
}
