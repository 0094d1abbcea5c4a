/** Tests typed collections through the client and the embedded database. */
@NullMarked
package io.defradb.node.objects;

import org.jspecify.annotations.NullMarked;
