/** Tests of sub-DAG transfers. */
@NullMarked
package io.defradb.replication.subdag;

import org.jspecify.annotations.NullMarked;
