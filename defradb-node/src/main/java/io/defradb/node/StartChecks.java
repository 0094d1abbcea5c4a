package io.defradb.node;

import io.defradb.acp.NodeAccess;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.login.LoginSettings;
import io.defradb.identity.FileKeyring;
import io.defradb.storage.rocksdb.StoreFolder;

/**
 * Validates a node's configuration and data directory at startup, before anything is written to
 * disk.
 */
public final class StartChecks {
  private StartChecks() {}

  /**
   * Rejects directories that contain another program's data, a store of a newer version or an
   * incomplete one. Changes nothing.
   *
   * @throws DefraException FOREIGN_STORE, NEWER_STORE, CORRUPT
   */
  public static void requireUsableFolder(NodeConfig config) {
    StoreOpener.requireUsable(config);
  }

  /**
   * Returns whether the configured directory contains a store of an earlier start, whether this one
   * uses it or not.
   */
  public static boolean hasStoreOnDisk(NodeConfig config) {
    return StoreFolder.hasStore(config.store().directory());
  }

  static void check(NodeConfig config) {
    requireUsableFolder(config);
    NodeConfig.Tls webSocket = config.net().webSocketTls();
    if (webSocket != null && webSocket.acme() != null && !webSocket.equals(config.api().tls())) {
      throw new DefraException(
          ErrorCode.INVALID_CONFIG, "secure WebSockets need the ACME settings of the HTTP API");
    }
    NodeConfig.KeyringFolder keyring = config.keys().keyring();
    if (keyring != null && !keyring.hasSecret()) {
      throw FileKeyring.missingSecret();
    }
    NodeConfig.Acp acp = config.acp();
    LoginSettings logins = config.api().logins();
    if (logins.isRequired() && acp.scope() == NodeAccess.Scope.ACCESS) {
      throw new DefraException(
          ErrorCode.INVALID_CONFIG,
          "require-auth needs node-acp-scope node or metrics: with access, callers can bypass their roles");
    }
    if (logins.clientAuthorities() != null && config.api().tls() == null) {
      throw new DefraException(ErrorCode.INVALID_CONFIG, "tls-client-ca needs tls");
    }
    switch (acp.documentType()) {
      case "", "none", "local" -> {}
      case "source-hub" -> {
        if (acp.sourceHub().keyName().isEmpty() || !config.keys().hasKeyring()) {
          throw new DefraException(
              ErrorCode.INVALID_CONFIG,
              "a txn signer must be provided for SourceHub ACP: name a key of the keyring in"
                  + " acp.document.sourcehub.keyname");
        }
      }
      default ->
          throw new DefraException(
              ErrorCode.INVALID_CONFIG,
              "the selected acp type is not supported by this build",
              "ACP",
              acp.documentType());
    }
  }
}
