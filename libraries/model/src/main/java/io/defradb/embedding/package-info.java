/**
 * Computes embedding vectors of fields through a configured HTTP provider. The entry point is
 * {@link io.defradb.embedding.Embedder}. Providers are not trusted: the time and size of their
 * responses are limited. The package is independent of documents.
 */
@NullMarked
package io.defradb.embedding;

import org.jspecify.annotations.NullMarked;
