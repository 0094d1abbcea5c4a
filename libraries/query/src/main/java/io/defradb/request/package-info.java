/**
 * The model of parsed and validated GraphQL requests, as immutable records. The GraphQL parser
 * creates them and the query planner reads them.
 */
@NullMarked
package io.defradb.request;

import org.jspecify.annotations.NullMarked;
