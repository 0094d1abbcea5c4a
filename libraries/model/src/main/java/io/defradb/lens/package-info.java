/**
 * WASM modules that transform JSON objects, used for migrations between collection versions and for
 * views. The entry points are {@code Lenses} and {@code LensConfig}. Modules are not trusted: their
 * size, memory, time and items are limited, and they can access nothing but their input items. The
 * package is independent of documents, and no other package uses the WASM runtime.
 */
@NullMarked
package io.defradb.lens;

import org.jspecify.annotations.NullMarked;
