/**
 * Replicates the owners and relationships of protected documents among the members of a fleet, and
 * from trusted replicators. The entry point is {@link
 * io.defradb.replication.rights.RightsExchange}.
 */
@NullMarked
package io.defradb.replication.rights;

import org.jspecify.annotations.NullMarked;
