/**
 * Reads and writes canonical CBOR with definite lengths. Documents and DAG-CBOR blocks share this
 * code; they validate keys and types themselves.
 */
@NullMarked
package io.defradb.ipld;

import org.jspecify.annotations.NullMarked;
