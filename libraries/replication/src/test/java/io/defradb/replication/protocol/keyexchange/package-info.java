/** Tests of the key exchange. */
@NullMarked
package io.defradb.replication.protocol.keyexchange;

import org.jspecify.annotations.NullMarked;
