/** Tests of document writes, independent of any store. */
@NullMarked
package io.defradb.db.write;

import org.jspecify.annotations.NullMarked;
