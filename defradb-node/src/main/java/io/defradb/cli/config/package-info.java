/**
 * Resolves the configuration of the CLI and the node from flags, environment variables, the {@code
 * .env} secret file, {@code config.yaml} and defaults. Entry point: {@link
 * io.defradb.cli.config.Settings}.
 */
@NullMarked
package io.defradb.cli.config;

import org.jspecify.annotations.NullMarked;
