/**
 * A document database inside a Java program, without a server. {@link
 * io.defradb.embedded.EmbeddedDatabase} is the entry point.
 */
@NullMarked
package io.defradb.embedded;

import org.jspecify.annotations.NullMarked;
