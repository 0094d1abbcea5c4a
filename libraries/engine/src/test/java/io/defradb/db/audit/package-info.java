/** Checks that the redundant data of a whole store agree. */
@NullMarked
package io.defradb.db.audit;

import org.jspecify.annotations.NullMarked;
