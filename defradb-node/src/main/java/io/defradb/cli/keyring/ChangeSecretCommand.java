package io.defradb.cli.keyring;

import io.defradb.cli.command.Arguments;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.config.KeyringSecret;
import io.defradb.cli.config.Setting;
import io.defradb.cli.config.Settings;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.identity.FileKeyring;
import io.defradb.storage.rocksdb.StoreFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The CLI command {@code defradb keyring change-secret}, which encrypts the keys with a new
 * password.
 */
final class ChangeSecretCommand {
  private ChangeSecretCommand() {}

  static Command command() {
    return Command.named(
            "change-secret",
            "Encrypt the keys of a stopped node with a new secret",
            ChangeSecretCommand::run)
        .taking(Arguments.exactly(1, "<file with the new secret, or ->"));
  }

  private static void run(Call call) throws IOException {
    Settings settings = Settings.of(call);
    if (settings.systemKeyring() != null) {
      throw new CommandException(
          "the system keyring has no secret of DefraDB: change its password in the system");
    }
    var current = new KeyringSecret(settings);
    FileKeyring keyring = current.keyring();
    String next = read(call);
    if (next.equals(current.password())) {
      throw new CommandException("the new secret equals DEFRA_KEYRING_SECRET");
    }
    if (keyring.names().isEmpty()) {
      throw new CommandException("there are no keys in " + settings.keyringFolder());
    }
    Path store = settings.root().resolve(settings.text(Setting.DATA_PATH));
    try {
      int count = StoreFolder.whileLocked(store, () -> keyring.changeSecret(next));
      call.console()
          .out()
          .println("Encrypted " + count + " keys. Now set DEFRA_KEYRING_SECRET to the new secret.");
    } catch (DefraException failure) {
      throw failure.code() == ErrorCode.STORAGE_LOCKED
          ? new CommandException(
              "stop the node first: it would store further keys with the old secret", failure)
          : failure;
    }
  }

  private static String read(Call call) throws IOException {
    String file = call.arguments().getFirst();
    List<String> lines =
        (file.equals("-") ? call.console().readInput() : call.console().readFile(file))
            .lines()
            .toList();
    if (lines.size() != 1 || lines.getFirst().isBlank()) {
      throw new CommandException("the new secret must be one line of text");
    }
    return lines.getFirst();
  }
}
