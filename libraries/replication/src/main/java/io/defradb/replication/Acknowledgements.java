package io.defradb.replication;

import io.defradb.db.account.AccountEntry;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks that an operator acknowledges only what a status still shows. */
public final class Acknowledgements {
  private Acknowledgements() {}

  /** Returns the IDs of entries and warnings. */
  public static Set<String> ids(List<AccountEntry> entries, List<Warning> warnings) {
    return Stream.concat(entries.stream().map(AccountEntry::id), warnings.stream().map(Warning::id))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Throws INVALID_ARGUMENT without any ID, and POSITION_MISMATCH for an ID that is not shown. */
  public static void check(Set<String> requested, Set<String> shown) {
    if (requested.isEmpty()) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "name the IDs of the entries that you acknowledge");
    }
    for (String id : requested) {
      if (!shown.contains(id)) {
        throw new DefraException(
            ErrorCode.POSITION_MISMATCH,
            "the entry has changed or ended since it was shown, so nothing was acknowledged",
            "ID",
            id);
      }
    }
  }
}
