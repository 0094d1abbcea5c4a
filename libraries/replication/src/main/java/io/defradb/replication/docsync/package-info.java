/**
 * Synchronizes documents on demand: queries all connected peers on a pub/sub topic, and fetches the
 * documents from the peers that have them. The entry point is {@link
 * io.defradb.replication.docsync.DocumentSync}. The same requests show what subscribers lack that
 * do not support the head exchange. Must not depend on how blocks are transferred.
 */
@NullMarked
package io.defradb.replication.docsync;

import org.jspecify.annotations.NullMarked;
