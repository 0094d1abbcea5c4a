/** Tests of the digests of heads. */
@NullMarked
package io.defradb.replication.gate.digest;

import org.jspecify.annotations.NullMarked;
