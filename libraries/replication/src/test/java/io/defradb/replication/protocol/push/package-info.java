/** Transfer of commits between databases over an in-memory network. */
@NullMarked
package io.defradb.replication.protocol.push;

import org.jspecify.annotations.NullMarked;
