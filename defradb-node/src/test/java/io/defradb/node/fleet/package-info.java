/** Tests fleets whose hubs are real nodes. */
@NullMarked
package io.defradb.node.fleet;

import org.jspecify.annotations.NullMarked;
