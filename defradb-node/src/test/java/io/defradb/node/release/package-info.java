/** Tests that the API and the stores of releases keep working. */
@NullMarked
package io.defradb.node.release;

import org.jspecify.annotations.NullMarked;
