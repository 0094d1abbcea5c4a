/** Tests that every interface preserves a value or rejects it. */
@NullMarked
package io.defradb.node.values;

import org.jspecify.annotations.NullMarked;
