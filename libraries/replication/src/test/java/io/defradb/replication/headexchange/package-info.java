/** Tests of the reconciliation of heads. */
@NullMarked
package io.defradb.replication.headexchange;

import org.jspecify.annotations.NullMarked;
