/** The HTTP proxy through which a closed network lets connections out: {@link HttpProxy}. */
@NullMarked
package io.defradb.proxy;

import org.jspecify.annotations.NullMarked;
