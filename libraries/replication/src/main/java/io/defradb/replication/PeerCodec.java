package io.defradb.replication;

import io.defradb.db.local.Codec;
import io.defradb.libp2p.peer.PeerId;
import java.util.List;

/** The forms of a peer ID in the keys of local tables. */
public final class PeerCodec {
  /** The ID as text, up to the end of the key. */
  public static final Codec<PeerId> KEY = Codec.UTF8.map(PeerId::parse, PeerId::toString);

  /** The ID as text and a zero byte. It is the group of a table. */
  public static final Codec<PeerId> GROUP =
      Codec.NAMES.map(it -> PeerId.parse(it.getFirst()), it -> List.of(it.toString()));

  private PeerCodec() {}
}
