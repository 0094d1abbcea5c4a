/** Tests backups, exports and restores. */
@NullMarked
package io.defradb.node.backup;

import org.jspecify.annotations.NullMarked;
