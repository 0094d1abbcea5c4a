/**
 * The protocol by which a peer follows the changes of a node over its own connection, without any
 * state on that node. The entry points are {@link io.defradb.replication.pull.PullServer} and
 * {@link io.defradb.replication.pull.PullClient}.
 */
@NullMarked
package io.defradb.replication.pull;

import org.jspecify.annotations.NullMarked;
