/** Tests queries and mutations, and their limits. */
@NullMarked
package io.defradb.node.query;

import org.jspecify.annotations.NullMarked;
