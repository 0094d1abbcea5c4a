/** Tests changes of the schema, views and lenses. */
@NullMarked
package io.defradb.node.schema;

import org.jspecify.annotations.NullMarked;
