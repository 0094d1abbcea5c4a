/** Tests of the reconciliation of heads. */
@NullMarked
package io.defradb.replication.protocol.headexchange;

import org.jspecify.annotations.NullMarked;
