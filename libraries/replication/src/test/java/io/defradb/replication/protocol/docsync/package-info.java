/** Tests of document sync. */
@NullMarked
package io.defradb.replication.protocol.docsync;

import org.jspecify.annotations.NullMarked;
