/** Tests of packed blocks. */
@NullMarked
package io.defradb.replication.compact;

import org.jspecify.annotations.NullMarked;
