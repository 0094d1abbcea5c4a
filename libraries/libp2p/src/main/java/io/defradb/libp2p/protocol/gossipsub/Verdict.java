package io.defradb.libp2p.protocol.gossipsub;

import io.defradb.api.PublicApi;

/** The result of validating a gossipsub message: accept, reject or ignore. */
@PublicApi
public enum Verdict {
  /** The message is forwarded and delivered. */
  ACCEPT,
  /** The message is invalid. It is neither forwarded nor delivered. */
  REJECT,
  /** The message is dropped as with {@link #REJECT}, but the sender is not to blame. */
  IGNORE
}
