/** Tests of vectors from embedding providers. */
@NullMarked
package io.defradb.embedding;

import org.jspecify.annotations.NullMarked;
