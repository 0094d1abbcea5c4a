package io.defradb.replication.gate;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.bitswap.BlockSource;
import org.jspecify.annotations.Nullable;

/**
 * The check that a protocol requires. It creates the only object through which the server can act
 * for the caller, so a server cannot omit it.
 *
 * @param name shown in the list of protocols
 * @param <C> what the server gets
 */
public record Check<C>(String name, Entry<C> entry) {
  /** The server learns the caller's ID, and nothing from the database. */
  public static final Check<PeerId> NONE = new Check<>("none", (gate, peer, connection) -> peer);

  /** The server reads nothing, and passes commits to the merge, which admits or rejects them. */
  public static final Check<PeerId> ADMISSION = new Check<>("admission", NONE.entry);

  /** The server reads through the caller's view. A peer that is admitted to nothing is rejected. */
  public static final Check<PeerAccess> VIEW = new Check<>("view", Check::enterAdmitted);

  /** The server reads only types through the caller's view, which explains a rejection. */
  public static final Check<PeerAccess> TYPES = new Check<>("view", PeerAccess::new);

  /** The server reads only blocks, through the caller's view. */
  public static final Check<BlockSource> BLOCKS =
      new Check<>("view", (gate, peer, connection) -> gate::read);

  private static PeerAccess enterAdmitted(Gate gate, PeerId peer, @Nullable Connection connection) {
    if (!gate.views().rules().isAdmitted(peer)) {
      throw new DefraException(ErrorCode.FORBIDDEN, "the caller is admitted to no collection");
    }
    return new PeerAccess(gate, peer, connection);
  }

  /** Lets a request in. */
  @FunctionalInterface
  public interface Entry<C> {
    /**
     * Returns what the server gets, or throws to reject the request. Must not block.
     *
     * @param connection {@code null} unless the request has its own stream
     */
    C enter(Gate gate, PeerId peer, @Nullable Connection connection);
  }
}
