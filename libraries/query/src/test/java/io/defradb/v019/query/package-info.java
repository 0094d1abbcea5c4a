/** Tests of the meaning of requests in DefraDB v0.19. */
@NullMarked
package io.defradb.v019.query;

import org.jspecify.annotations.NullMarked;
