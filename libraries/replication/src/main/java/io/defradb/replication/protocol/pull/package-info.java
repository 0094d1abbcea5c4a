/**
 * The protocol by which a peer follows the changes of a node over its own connection, without any
 * state on that node. The entry points are {@link io.defradb.replication.protocol.pull.PullServer}
 * and {@link io.defradb.replication.protocol.pull.PullClient}.
 */
@NullMarked
package io.defradb.replication.protocol.pull;

import org.jspecify.annotations.NullMarked;
