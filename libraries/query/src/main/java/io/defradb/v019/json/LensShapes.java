package io.defradb.v019.json;

import io.defradb.json.JsonShape;
import io.defradb.json.JsonType.Simple;

/**
 * Declares the expected JSON members and types of a lens configuration (a chain of WASM modules
 * that transforms documents), for decoding API requests.
 */
public final class LensShapes {
  /** One WASM module of a lens. */
  public static final JsonShape MODULE =
      JsonShape.of("model.LensModule")
          .text("Path")
          .flag("Inverse")
          .with("Arguments", Simple.OBJECT);

  /** A chain of WASM modules. */
  public static final JsonShape LENS = JsonShape.of("model.Lens").objects("Lenses", MODULE);

  private LensShapes() {}
}
