/** Tests nodes whose documents a SourceHub chain protects. */
@NullMarked
package io.defradb.node.sourcehub;

import org.jspecify.annotations.NullMarked;
