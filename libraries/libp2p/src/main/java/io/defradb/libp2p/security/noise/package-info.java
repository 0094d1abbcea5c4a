/**
 * The Noise XX security protocol (noise-libp2p specification). The entry point is {@link
 * io.defradb.libp2p.security.noise.NoiseSecurity}.
 */
@NullMarked
package io.defradb.libp2p.security.noise;

import org.jspecify.annotations.NullMarked;
