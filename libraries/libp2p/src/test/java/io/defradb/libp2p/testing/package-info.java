/** Hosts in one process, for tests of the libp2p stack and of protocols on it. */
@NullMarked
package io.defradb.libp2p.testing;

import org.jspecify.annotations.NullMarked;
