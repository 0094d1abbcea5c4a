package io.defradb.node;

import io.defradb.acp.NodeAccess;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.log.Origin;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.error.FileReason;
import io.defradb.file.PrivateFiles;
import io.defradb.http.LocalAdministration;
import io.defradb.http.login.ApiKey;
import io.defradb.http.login.LoginStore;
import io.defradb.logging.Loggers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Provides the API key with which other machines administer a node that has no owner. The key comes
 * from the configuration, or from a file in the root directory, which is written if it is missing
 * or its key was revoked. The store gets the key at every start, because it may be in memory,
 * purged or restored.
 */
record AdministratorKey(NodeConfig config, SecureRandom random) {
  private static final Logger LOG = Loggers.get("node");

  /** Stores the key and returns it; {@code null} if the node has an owner, or no valid key. */
  @Nullable String install(Database database) {
    try (Transaction transaction = database.begin(Origin.LOCAL)) {
      if (transaction.nodeAccess().status() != NodeAccess.Status.NOT_CONFIGURED) {
        return null;
      }
      var store = new LoginStore(transaction.local(), Map.of(), InstantSource.system());
      String key = choose(store);
      if (key != null && store.key(parse(key).id()) == null) {
        List<String> others =
            store.keysOf(LocalAdministration.KEY_PRINCIPAL).stream().map(ApiKey::id).toList();
        store.add(parse(key));
        transaction.commit();
        if (!others.isEmpty()) {
          LOG.warn(
              "The administrator's key is new. Earlier keys stay valid until `defradb client api-key revoke ID`: {}",
              String.join(", ", others));
        }
      }
      return key;
    } catch (IOException failure) {
      LOG.error("Cannot use {} for the administrator's key: {}", file(), FileReason.of(failure));
      return null;
    } catch (DefraException failure) {
      if (failure.code() == ErrorCode.INVALID_CONFIG) {
        throw failure;
      }
      LOG.error("Cannot store the administrator's key: {}", failure.getMessage());
      return null; // a node with a full disk still starts
    }
  }

  private @Nullable String choose(LoginStore store) throws IOException {
    String given = config.api().logins().administratorKey();
    if (given != null) {
      if (store.isRevoked(parse(given))) {
        LOG.error("The administrator's key in DEFRA_ADMIN_KEY was revoked: set a new key");
        return null;
      }
      return given;
    }
    if (!Files.isDirectory(config.rootDirectory())) { // a node in memory, inside a program
      return ApiKey.newText(random);
    }
    String key = Files.exists(file()) ? Files.readString(file()).strip() : null;
    if (key == null || store.isRevoked(parse(key))) {
      key = ApiKey.newText(random);
      PrivateFiles.write(file(), key + "\n");
    }
    LOG.info(
        "Callers on other machines need a login. The administrator's key is in {}. Set DEFRA_TOKEN to it, or send it as `Authorization: Bearer KEY`",
        file());
    return key;
  }

  private ApiKey parse(String text) {
    if (!ApiKey.isWellFormed(text)) {
      throw new DefraException(
          ErrorCode.INVALID_CONFIG,
          config.api().logins().administratorKey() == null
              ? file() + " does not contain an API key: delete the file to get a new key"
              : "DEFRA_ADMIN_KEY is not an API key: create it as defra_$(openssl rand -hex 8)_$(openssl rand -hex 32)");
    }
    return ApiKey.of(
        text,
        LocalAdministration.KEY_NAME,
        Set.of(),
        Instant.now().truncatedTo(ChronoUnit.MILLIS),
        null);
  }

  private Path file() {
    return config.rootDirectory().resolve("admin.key");
  }
}
