/** The messages of the chain, which are generated from {@code src/main/proto}. */
@NullMarked
package io.defradb.sourcehub.wire;

import org.jspecify.annotations.NullMarked;
