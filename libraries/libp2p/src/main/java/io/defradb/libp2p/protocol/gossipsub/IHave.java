package io.defradb.libp2p.protocol.gossipsub;

import io.defradb.multiformats.Bytes;
import java.util.List;

/**
 * A gossipsub IHAVE control message: the IDs of the messages that the sender can provide for a
 * topic.
 */
record IHave(String topic, List<Bytes> ids) {
  IHave {
    ids = List.copyOf(ids);
  }
}
