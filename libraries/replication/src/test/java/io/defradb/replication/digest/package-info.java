/** Tests of the digests of heads. */
@NullMarked
package io.defradb.replication.digest;

import org.jspecify.annotations.NullMarked;
