/**
 * Relationship-based access control for reading, updating and deleting documents ({@link
 * io.defradb.acp.DocumentAccess}) and for administering the node ({@link
 * io.defradb.acp.NodeAccess}). Every read path checks its permissions here. All state is stored in
 * the transaction that changes it, through {@link io.defradb.acp.AccessStore}; {@code
 * docs/formats/access.md} describes the layout. The package must not depend on its callers: HTTP,
 * peers and the database use it alike.
 */
@NullMarked
package io.defradb.acp;

import org.jspecify.annotations.NullMarked;
