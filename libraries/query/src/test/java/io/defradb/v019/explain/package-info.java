/** Tests of explanations. */
@NullMarked
package io.defradb.v019.explain;

import org.jspecify.annotations.NullMarked;
