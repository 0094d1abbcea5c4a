package io.defradb.db;

import io.defradb.dag.Block;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A commit on which a {@link CommitAdmission} decides. Not thread-safe. */
public interface OfferedCommit {
  CollectionVersion collection();

  Block block();

  /** Verifies the signature and returns the signer's DID; {@code null} for an unsigned commit. */
  @Nullable String signer();

  /**
   * Returns the {@link #signer}. The unsigned first commit of an ingested record belongs to the
   * signer of its successor, and not to the peer that passes it on.
   */
  @Nullable String author();

  /** Returns the changed fields that have a policy, or are unknown and have a sealed value. */
  List<String> protectedFields();

  /** Returns whether an earlier delivery has stored the commit without applying it. */
  boolean isPending();
}
