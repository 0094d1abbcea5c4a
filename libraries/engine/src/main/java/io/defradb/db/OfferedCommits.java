package io.defradb.db;

import io.defradb.multiformats.Cid;
import java.util.List;
import java.util.Optional;

/** The commits that one transaction is about to apply or store. Not thread-safe. */
public interface OfferedCommits {
  /** Returns the commits, parents first. */
  List<? extends OfferedCommit> list();

  /** Throws STORAGE_FULL if one of the documents belongs to a collection at its size limit. */
  void requireRoom();

  /**
   * Returns a commit of the first document that is changed outside the filter of an author.
   *
   * @param deliveredTip the newest delivered commit; a long history takes several transactions
   */
  Optional<OfferedCommit> findOutsideFilter(Cid deliveredTip, WriteFilter.Lookup filters);
}
