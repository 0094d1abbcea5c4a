/** Tests replication between nodes that are connected over sockets. */
@NullMarked
package io.defradb.node.peers;

import org.jspecify.annotations.NullMarked;
