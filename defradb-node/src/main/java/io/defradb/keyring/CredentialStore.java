package io.defradb.keyring;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * The passwords of one service in the keyring of an operating system. A locked or unavailable
 * keyring throws, and never appears empty: the node would generate new keys.
 */
interface CredentialStore {
  Optional<String> read(String name) throws IOException;

  /** Adds or replaces a password, which consists of ASCII characters. */
  void write(String name, String password) throws IOException;

  /** Deletes a password, if it exists. */
  void delete(String name) throws IOException;

  List<String> names() throws IOException;
}
