/**
 * An HTTP client for single commands of the command line. It uses a plain socket and is ready long
 * before the JDK's client would have loaded its classes. Entry point: {@link
 * io.defradb.client.oneshot.OneShotClient}. Long-running programs use {@link
 * io.defradb.client.DefraClient}.
 */
@NullMarked
package io.defradb.client.oneshot;

import org.jspecify.annotations.NullMarked;
