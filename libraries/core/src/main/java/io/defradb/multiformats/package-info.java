/**
 * The multiformats that DefraDB uses: varints, multibase and CIDs, and {@link
 * io.defradb.multiformats.Bytes}, an immutable byte array.
 */
@NullMarked
package io.defradb.multiformats;

import org.jspecify.annotations.NullMarked;
