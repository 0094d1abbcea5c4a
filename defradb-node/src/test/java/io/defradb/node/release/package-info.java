/** Tests with nodes as processes, and with the stored samples of all formats. */
@NullMarked
package io.defradb.node.release;

import org.jspecify.annotations.NullMarked;
