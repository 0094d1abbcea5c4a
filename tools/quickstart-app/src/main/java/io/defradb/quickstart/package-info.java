/**
 * The {@code quickstart} command, which starts a DefraDB node, a Kafka broker and a Connect worker
 * as processes, and transfers a real data set through both connectors. On request it checks that no
 * change is missing or duplicated. It is the README's first example, and uses only the servers'
 * network interfaces.
 */
@NullMarked
package io.defradb.quickstart;

import org.jspecify.annotations.NullMarked;
