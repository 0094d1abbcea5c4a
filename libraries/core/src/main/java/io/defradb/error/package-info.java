/**
 * The exceptions of this product: {@link io.defradb.error.DefraException} with its {@link
 * io.defradb.error.ErrorCode}, and descriptions of file errors.
 */
@NullMarked
package io.defradb.error;

import org.jspecify.annotations.NullMarked;
