/** Tests of the key exchange. */
@NullMarked
package io.defradb.replication.keyexchange;

import org.jspecify.annotations.NullMarked;
