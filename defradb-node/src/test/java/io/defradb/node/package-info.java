/** Tests how a node is assembled and started. The packages below test complete nodes by subject. */
@NullMarked
package io.defradb.node;

import org.jspecify.annotations.NullMarked;
