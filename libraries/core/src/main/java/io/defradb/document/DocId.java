package io.defradb.document;

import io.defradb.api.PublicApi;
import org.jspecify.annotations.Nullable;

/**
 * The identifier of a document: {@code bae-} and a UUID. Two documents of one collection with the
 * same initial content have the same DocID. Ordered by text.
 *
 * <p>The record accepts any text, because a request may name a document that cannot exist. {@link
 * DocIds} parses and derives DocIDs.
 */
@PublicApi
public record DocId(String text) implements Comparable<DocId> {
  @Override
  public int compareTo(DocId other) {
    return text.compareTo(other.text);
  }

  /** Written out, because the generated method is slow until the JVM has compiled it. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof DocId that && text.equals(that.text);
  }

  @Override
  public int hashCode() {
    return text.hashCode();
  }

  @Override
  public String toString() {
    return text;
  }
}
