/** Tests typed collections through the client. */
@NullMarked
package io.defradb.node.objects;

import org.jspecify.annotations.NullMarked;
