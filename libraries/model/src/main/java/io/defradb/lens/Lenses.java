package io.defradb.lens;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import org.jspecify.annotations.Nullable;

/**
 * Runs lenses, the WebAssembly transforms of JSON documents for schema migrations and views, and
 * records which lens is registered for each collection version. Thread-safe.
 */
public interface Lenses {
  /** Rejects all lenses; for nodes without support for them. */
  Lenses NONE =
      new Lenses() {
        @Override
        public ItemSource open(LensConfig config, ItemSource source) {
          throw new DefraException(ErrorCode.UNSUPPORTED, "lenses are not supported by this node");
        }

        @Override
        public void register(String versionId, LensConfig config) {
          throw new DefraException(ErrorCode.UNSUPPORTED, "lenses are not supported by this node");
        }

        @Override
        public @Nullable LensConfig registered(String versionId) {
          return null;
        }

        @Override
        public boolean hasRegistered() {
          return false;
        }

        @Override
        public void reload() {}
      };

  /**
   * Loads the modules of a lens and passes them their arguments. The result returns the items of
   * {@code source} transformed by the lens. Only the calling thread may use it, and it needs no
   * closing.
   *
   * @throws DefraException INVALID_ARGUMENT if a module cannot be loaded or lacks a required
   *     export; TOO_LARGE above a limit, including time limits. {@code next} throws both, too, if a
   *     module fails later
   */
  ItemSource open(LensConfig config, ItemSource source);

  /**
   * Registers the lens of a collection version until the next {@link #reload}, overriding the one
   * in its description. Throws TOO_LARGE if too many are registered.
   */
  void register(String versionId, LensConfig config);

  /** Returns the registered lens, or null if there is none. */
  @Nullable LensConfig registered(String versionId);

  boolean hasRegistered();

  /**
   * Removes all registered lenses and cached modules, so that modules are loaded again on their
   * next use.
   */
  void reload();
}
