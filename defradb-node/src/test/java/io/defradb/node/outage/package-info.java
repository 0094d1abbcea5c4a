/** Tests node processes whose disks lose their power. The tests need root and loop devices. */
@NullMarked
package io.defradb.node.outage;

import org.jspecify.annotations.NullMarked;
