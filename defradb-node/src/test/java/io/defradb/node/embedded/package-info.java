/** Tests embedded databases together with a node. */
@NullMarked
package io.defradb.node.embedded;

import org.jspecify.annotations.NullMarked;
