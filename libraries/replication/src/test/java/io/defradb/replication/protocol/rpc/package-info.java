/** Calls between peers, over an in-memory network and with recorded frames. */
@NullMarked
package io.defradb.replication.protocol.rpc;

import org.jspecify.annotations.NullMarked;
