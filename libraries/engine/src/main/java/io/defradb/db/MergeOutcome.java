package io.defradb.db;

import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.multiformats.Cid;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The result of merging a peer's commits into the local database: applied, refused by access
 * control, or waiting for missing blocks or encryption keys.
 */
public sealed interface MergeOutcome {

  /**
   * Commits were applied.
   *
   * @param commits how many; 0 if all had been applied before
   * @param left what to merge next, in this order, each in its own transactions: commits below the
   *     tip, then the tip; empty if the tip is applied. Merging only the tip works, too, but visits
   *     all remaining commits each time
   * @param violations violated unique indexes; the documents were applied anyway
   * @param isPlainCreation whether the document is new and shows all values, so that it has no
   *     problem to report
   */
  record Applied(
      int commits, List<Cid> left, List<DefraException> violations, boolean isPlainCreation)
      implements MergeOutcome {
    public Applied(int commits, List<Cid> left, List<DefraException> violations) {
      this(commits, left, violations, false);
    }

    public Applied {
      left = List.copyOf(left);
      violations = List.copyOf(violations);
    }

    /** Returns whether the tip has been applied. */
    public boolean isComplete() {
      return left.isEmpty();
    }
  }

  /**
   * Some commits were rejected because their signers may not change the document, and with them all
   * commits above. The others were applied.
   *
   * @param refusals the rejected commits, without those above them
   */
  record Refused(Applied others, List<Refusal> refusals) implements MergeOutcome {
    public Refused {
      refusals = List.copyOf(refusals);
    }
  }

  /**
   * A rejected commit.
   *
   * @param signer DID of the signer, {@code null} for an unsigned commit
   */
  record Refusal(Cid cid, DocId docId, @Nullable String signer) {}

  /** Nothing was applied because these blocks are missing. More may be missing below them. */
  record MissingBlocks(Set<Cid> blocks) implements MergeOutcome {
    public MissingBlocks {
      blocks = Set.copyOf(blocks);
    }
  }

  /**
   * Nothing was applied because these encryption blocks are missing.
   *
   * @param bytes the size of the blocks that wait, without those of commits that waited before
   */
  record MissingKeys(Set<Cid> keys, long bytes) implements MergeOutcome {
    public MissingKeys {
      keys = Set.copyOf(keys);
    }
  }

  /**
   * Nothing was applied or stored: these encryption blocks are missing, and too many commits wait
   * for keys already. The commit must not be acknowledged.
   */
  record KeyWaitFull(Set<Cid> keys) implements MergeOutcome {
    /** Begins the message of the error. Senders recognize the cause by it. */
    public static final String MESSAGE =
        "too many commits wait for encryption keys on the receiving node";
  }
}
