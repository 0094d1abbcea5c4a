/** Starts nodes and sends requests to them, for the tests of all subjects. */
@NullMarked
package io.defradb.node.testing;

import org.jspecify.annotations.NullMarked;
