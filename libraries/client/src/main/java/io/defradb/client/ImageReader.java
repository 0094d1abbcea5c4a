package io.defradb.client;

import com.fasterxml.jackson.core.JsonParser;
import io.defradb.api.PublicApi;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A callback that deserializes a document's before or after state (its image) from the change
 * feed's JSON into a type that the caller chooses.
 */
@FunctionalInterface
@PublicApi
public interface ImageReader<I> {
  /**
   * Converts one image; {@code null} is allowed.
   *
   * @param schemaVersionId collection version of the image
   * @param json at the image's opening brace; must be left at its closing one
   */
  @Nullable I read(String schemaVersionId, JsonParser json) throws IOException;

  /**
   * Called after each entry of a page, also after entries without images. An exception abandons the
   * page.
   *
   * @param pageBytes size of the page up to here
   */
  default void entryRead(long pageBytes) throws IOException {}
}
