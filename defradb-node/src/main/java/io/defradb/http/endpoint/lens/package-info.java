/**
 * HTTP endpoints that set, try out and reload lenses: WebAssembly modules that migrate documents
 * between schema versions.
 */
@NullMarked
package io.defradb.http.endpoint.lens;

import org.jspecify.annotations.NullMarked;
