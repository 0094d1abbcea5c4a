package io.defradb.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;

/**
 * A Jackson node factory that stores numeric JSON arrays, such as vectors and series of readings,
 * as primitives instead of one object per element. A garbage collection stops all threads for a
 * time that grows with the number of live objects, and a body of 16 MB can have millions of
 * numbers.
 */
public final class PackingNodeFactory extends JsonNodeFactory {
  private static final long serialVersionUID = 1;

  @Override
  public ArrayNode arrayNode() {
    return new ArrayNode(this, new PackedElements());
  }
}
