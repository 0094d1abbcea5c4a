/** Tests of GraphQL parsing and validation. */
@NullMarked
package io.defradb.graphql;

import org.jspecify.annotations.NullMarked;
