/**
 * Asks a keeper which documents it has on its disk, and responds as a keeper. The entry points are
 * {@link KeeperClient} and {@link KeeperServer}.
 */
@NullMarked
package io.defradb.replication.protocol.keeper;

import org.jspecify.annotations.NullMarked;
