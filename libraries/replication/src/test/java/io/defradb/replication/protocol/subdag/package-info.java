/** Tests of sub-DAG transfers. */
@NullMarked
package io.defradb.replication.protocol.subdag;

import org.jspecify.annotations.NullMarked;
