package io.defradb.cli.start;

import io.defradb.cli.config.Setting;
import io.defradb.cli.config.Settings;
import io.defradb.identity.Keyring;
import io.defradb.node.NodeConfig;
import io.defradb.node.StartChecks;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds the warnings that {@code defradb start} logs about unknown settings and about risky ones,
 * such as an in-memory store or disabled encryption or signing. The cause may be {@code
 * config.yaml}, which an earlier start wrote without the user's knowledge.
 */
final class StartWarnings {
  private StartWarnings() {}

  static List<String> of(Settings settings, NodeConfig config, boolean allowsNewStore) {
    var warnings = new ArrayList<String>();
    settings.unknownVariables().forEach(name -> warnings.add("Unknown setting, ignored: " + name));
    if (allowsNewStore && StartChecks.hasStoreOnDisk(config)) {
      warnings.add(
          "Remove --new-store: with it, the node starts empty whenever its volume is missing");
    }
    if (config.store().isInMemory()) {
      warnings.add("In-memory store: all data is lost when the node stops");
      if (settings.isFromFile(Setting.STORE)) {
        warnings.add(
            "To keep data, set datastore.store to badger in "
                + settings.root().resolve("config.yaml"));
      }
      if (StartChecks.hasStoreOnDisk(config)) {
        warnings.add(
            "The store on disk is not used. It stays unchanged in " + config.store().directory());
      }
      return warnings;
    }
    if (!StartChecks.hasStoreOnDisk(config)
        && Files.exists(settings.keyringFolder().resolve(Keyring.NODE_IDENTITY_KEY))) {
      warnings.add(
          "The node has an identity but no store, and starts empty. If it had data, stop it, and"
              + " mount its volume or restore a backup: "
              + config.store().directory());
    }
    addIfOn(
        Setting.NO_KEYRING,
        "Keys are made for this run only and the store is not encrypted",
        settings,
        warnings);
    addIfOn(Setting.NO_ENCRYPTION, "The store is not encrypted", settings, warnings);
    addIfOn(Setting.NO_SIGNING, "Commits are not signed", settings, warnings);
    return warnings;
  }

  /** Warns about an enabled setting only if its value comes from {@code config.yaml}. */
  private static void addIfOn(
      Setting setting, String meaning, Settings settings, List<String> warnings) {
    if (settings.isOn(setting) && settings.isFromFile(setting)) {
      warnings.add(meaning + ": " + setting.key() + " is true in config.yaml");
    }
  }
}
