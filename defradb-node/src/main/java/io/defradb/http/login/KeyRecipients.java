package io.defradb.http.login;

import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.multiformats.Bytes;
import java.util.Optional;

/**
 * Remembers the principals that have received the node's keys in a backup. No revocation takes
 * these keys back, and the node's identity may do everything.
 */
public record KeyRecipients(LocalState local) {
  private static byte[] key(String principal) {
    return Bytes.utf8("k" + principal).toArray();
  }

  public void add(String principal) {
    local.put(Space.RESTORE, key(principal), new byte[0]);
  }

  /** Returns the warning for a revocation of a principal's rights; empty if it has had no keys. */
  public Optional<String> warning(String principal) {
    return Optional.ofNullable(local.get(Space.RESTORE, key(principal)))
        .map(
            any ->
                principal
                    + " has received the node's keys in a backup, and can act as the node until you replace its node-identity-key");
  }
}
