/**
 * A libp2p security protocol for tests, in which both sides state their peer IDs without
 * authentication or encryption. It is meant for simulations within one process and is never used by
 * a node.
 */
@NullMarked
package io.defradb.libp2p.security.plain;

import org.jspecify.annotations.NullMarked;
