/**
 * Runs nodes for the tests of programs that use DefraDB. {@link io.defradb.junit.NodeExtension} is
 * the entry point.
 */
@NullMarked
package io.defradb.junit;

import org.jspecify.annotations.NullMarked;
