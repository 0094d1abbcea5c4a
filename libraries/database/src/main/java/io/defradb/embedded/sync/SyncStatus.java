package io.defradb.embedded.sync;

import io.defradb.api.PublicApi;
import java.util.List;

/**
 * The state of a sync at one moment.
 *
 * @param pending number of documents with changes that a named peer has not confirmed; for several
 *     peers the greatest number. It is estimated above 10,000, and at most {@value #PENDING_MAX}
 * @param peers IDs of the connected peers
 * @param problems the reasons why changes are not transferred now, or were lost. The sync retries
 *     by itself
 * @param warnings results that the application may not expect. They do not stop the sync
 */
@PublicApi
public record SyncStatus(
    State state,
    int pending,
    List<String> peers,
    List<SyncProblem> problems,
    List<SyncProblem> warnings) {
  /** The greatest value of {@link #pending}. */
  public static final int PENDING_MAX = 100_000;

  public SyncStatus {
    peers = List.copyOf(peers);
    problems = List.copyOf(problems);
    warnings = List.copyOf(warnings);
  }

  /** The summary of a status. */
  public enum State {
    /** No peer is connected. */
    OFFLINE,
    /** Changes are being transferred. */
    SYNCING,
    /** All known changes were transferred, and none is withheld or lost. */
    SYNCED,
    /** A peer is connected, but some changes are held back or lost. */
    FAILING,
    /** The sync was closed. */
    CLOSED
  }
}
