package io.defradb.http.login;

import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.RecordKind;
import java.util.Optional;

/**
 * Remembers the principals that have received the node's keys in a backup. No revocation takes
 * these keys back, and the node's identity may do everything.
 */
public record KeyRecipients(LocalState local) {
  private static final LocalTable<String, Boolean> RECIPIENTS =
      LocalTable.of(RecordKind.KEY_RECIPIENT, Codec.UTF8, Codec.EMPTY);

  public void add(String principal) {
    RECIPIENTS.put(local, principal, true);
  }

  /** Returns the warning for a revocation of a principal's rights; empty if it has had no keys. */
  public Optional<String> warning(String principal) {
    return RECIPIENTS
        .get(local, principal)
        .map(_ ->
            principal
                + " has received the node's keys in a backup, and can act as the node until you replace its node-identity-key");
  }
}
