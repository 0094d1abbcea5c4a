/**
 * The protocols between members: the check of each new connection ({@link
 * io.defradb.fleet.peer.HelloProtocol}), and the exchange of records and reports.
 */
@NullMarked
package io.defradb.fleet.peer;

import org.jspecify.annotations.NullMarked;
