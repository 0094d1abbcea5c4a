package io.defradb.cli.keyring;

import io.defradb.cli.command.Arguments;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.command.Entry;
import io.defradb.cli.command.Flag;
import io.defradb.cli.command.Group;
import io.defradb.cli.config.IdentityKeyReader;
import io.defradb.cli.config.KeyringSecret;
import io.defradb.cli.config.LogSettingsReader;
import io.defradb.cli.config.Setting;
import io.defradb.cli.config.Settings;
import io.defradb.crypto.HexText;
import io.defradb.crypto.KeyType;
import io.defradb.crypto.PrivateKey;
import io.defradb.engine.DaemonThreads;
import io.defradb.identity.FileKeyring;
import io.defradb.identity.Identity;
import io.defradb.identity.Keyring;
import io.defradb.keyring.SystemKeyring;
import io.defradb.logging.Loggers;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;

/**
 * The CLI commands {@code defradb keyring}, which generate, import, export and list the private
 * keys in a node's keyring.
 */
public final class KeyringGroup {
  private static final int ENCRYPTION_KEY_BYTES = 32;

  private KeyringGroup() {}

  public static Group group() {
    return new Group("keyring", "Manage the keys of a node", KeyringGroup::entries);
  }

  private static List<Entry> entries() {
    return List.of(
        ChangeSecretCommand.command(),
        Command.named("export", "Show a key in hex", KeyringGroup::export)
            .taking(Arguments.exactly(1, "<name>")),
        Command.named("generate", "Generate new node keys", KeyringGroup::generate)
            .with(
                Flag.on("no-encryption", "No key for encryption at rest"),
                Flag.on("no-peer-key", "No key for the peer-to-peer network")),
        Command.named("import", "Store a key, given as a file or in hex", KeyringGroup::keep)
            .taking(Arguments.exactly(2, "<name> <private-key>")),
        Command.named("list", "List the names of all keys", KeyringGroup::list));
  }

  private static Keyring keyring(Call call) {
    return keyring(Settings.of(call));
  }

  /** Opens the keyring that the settings name. */
  public static Keyring keyring(Settings settings) {
    String namespace = settings.systemKeyring();
    if (namespace != null) {
      LogSettingsReader.apply(settings); // or libraries would log to standard output
      return SystemKeyring.open(namespace, new DaemonThreads("keyring"));
    }
    return new KeyringSecret(settings).keyring();
  }

  private static void keep(Call call) {
    String name = call.arguments().get(0);
    String given = call.arguments().get(1);
    Optional<Identity> identity =
        name.equals(Keyring.NODE_IDENTITY_KEY)
            ? IdentityKeyReader.typed(call.console(), given)
            : Optional.empty();
    byte[] key =
        identity.isPresent()
            ? identity.get().toStored() // with its type, which may not be the default
            : HexText.parse(IdentityKeyReader.hex(call.console(), given));
    keyring(call).set(name, key);
  }

  private static void export(Call call) {
    byte[] key = keyring(call).get(call.arguments().getFirst()).orElseThrow(FileKeyring::notFound);
    call.console().out().println(HexFormat.of().formatHex(key));
  }

  private static void generate(Call call) {
    Keyring keyring = keyring(call);
    LogSettingsReader.apply(Settings.of(call));
    Logger log = Loggers.get("cli");
    var random = new SecureRandom();
    if (!call.isOn("no-encryption")) {
      requireUnusedEncryptionKey(Settings.of(call), keyring);
      byte[] key = new byte[ENCRYPTION_KEY_BYTES];
      random.nextBytes(key);
      keyring.set(Keyring.ENCRYPTION_KEY, key);
      log.info("generated encryption key");
    }
    if (!call.isOn("no-peer-key")) {
      PrivateKey key = PrivateKey.generate(KeyType.ED25519, random);
      keyring.set(Keyring.PEER_KEY, key.raw().toArray());
      log.info("generated peer key");
    }
  }

  /** Throws if a new encryption key would replace the only key to an existing store. */
  private static void requireUnusedEncryptionKey(Settings settings, Keyring keyring) {
    Path store = settings.path(Setting.DATA_PATH);
    if (store != null
        && Files.exists(store.resolve("CURRENT"))
        && keyring.names().contains(Keyring.ENCRYPTION_KEY)) {
      throw new CommandException(
          "a new encryption key would make the store in "
              + store
              + " unreadable. Nothing was changed. Use --no-encryption to generate only a peer key,"
              + " or remove the store first");
    }
  }

  private static void list(Call call) {
    List<String> names = keyring(call).names();
    PrintStream out = call.console().out();
    out.println(names.isEmpty() ? "No keys found in the keyring." : "Keys in the keyring:");
    names.forEach(name -> out.println("- " + name));
  }

  /** Opens the keyring that the settings name; empty if its folder does not exist. */
  public static Optional<Keyring> existing(Settings settings) {
    return settings.systemKeyring() == null && !Files.isDirectory(settings.keyringFolder())
        ? Optional.empty()
        : Optional.of(keyring(settings));
  }

  /** Returns the identity in the keyring; empty if there is no keyring or no secret. */
  public static Optional<Identity> nodeIdentity(Settings settings) {
    boolean isLocked =
        settings.systemKeyring() == null && settings.text(Setting.KEYRING_SECRET).isEmpty();
    return isLocked || settings.isOn(Setting.NO_KEYRING)
        ? Optional.empty()
        : existing(settings)
            .flatMap(keyring -> keyring.get(Keyring.NODE_IDENTITY_KEY))
            .map(Identity::fromStored);
  }
}
