/** Tests of packed blocks. */
@NullMarked
package io.defradb.replication.protocol.compact;

import org.jspecify.annotations.NullMarked;
