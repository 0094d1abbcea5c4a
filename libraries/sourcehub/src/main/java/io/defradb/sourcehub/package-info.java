/**
 * Access control of documents by a SourceHub chain. The entry point is {@link
 * io.defradb.sourcehub.SourceHubAccess}.
 */
@NullMarked
package io.defradb.sourcehub;

import org.jspecify.annotations.NullMarked;
