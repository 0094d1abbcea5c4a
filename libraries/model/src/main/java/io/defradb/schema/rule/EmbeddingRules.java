package io.defradb.schema.rule;

import io.defradb.document.FieldKind;
import io.defradb.schema.CollectionVersion.VectorEmbedding;
import io.defradb.schema.SchemaFieldKind;
import java.util.Set;

/**
 * Validation rules for the vector embeddings that a collection's schema declares: their target
 * field, source fields and provider.
 */
final class EmbeddingRules {
  private static final Set<FieldKind> SOURCE_KINDS =
      Set.of(FieldKind.INT, FieldKind.FLOAT64, FieldKind.FLOAT32, FieldKind.STRING);
  private static final Set<String> PROVIDERS = Set.of("ollama", "openai");

  private EmbeddingRules() {}

  static void fieldHoldsVectors(
      Definitions after, Definitions before, ValidationErrors validationErrors) {
    for (Definition definition : after.byName()) {
      for (VectorEmbedding embedding : definition.version().vectorEmbeddings()) {
        if (embedding.fieldName().isEmpty()) {
          validationErrors.add("embedding FieldName cannot be empty");
          continue;
        }
        SchemaFieldKind kind = definition.kind(embedding.fieldName());
        if (kind == null || !definition.hasField(embedding.fieldName())) {
          validationErrors.add(
              "the given field does not exist", "Vector field", embedding.fieldName());
        } else if (!kind.equals(new SchemaFieldKind.Scalar(FieldKind.FLOAT32_ARRAY))) {
          validationErrors.add("invalid type for vector embedding", "Actual", kind.text());
        }
      }
    }
  }

  static void sourcesAreText(
      Definitions after, Definitions before, ValidationErrors validationErrors) {
    for (Definition definition : after.byName()) {
      for (VectorEmbedding embedding : definition.version().vectorEmbeddings()) {
        if (embedding.fields().isEmpty()) {
          validationErrors.add("embedding Fields cannot be empty");
        }
        for (String source : embedding.fields()) {
          checkSource(definition, source, validationErrors);
        }
      }
    }
  }

  private static void checkSource(
      Definition definition, String source, ValidationErrors validationErrors) {
    for (VectorEmbedding embedding : definition.version().vectorEmbeddings()) {
      if (embedding.fieldName().equals(source)) {
        validationErrors.add(
            "embedding fields cannot refer to self or another embedding field", "Field", source);
      }
    }
    if (!definition.hasField(source)) {
      validationErrors.add("the given field does not exist", "Embedding generation field", source);
      return;
    }
    SchemaFieldKind kind = definition.kind(source);
    if (kind == null) {
      return;
    }
    boolean isSource =
        kind instanceof SchemaFieldKind.Scalar scalar && SOURCE_KINDS.contains(scalar.kind());
    if (!isSource) {
      validationErrors.add(
          "invalid field type for vector embedding generation", "Actual", kind.text());
    }
  }

  static void providerIsKnown(
      Definitions after, Definitions before, ValidationErrors validationErrors) {
    for (Definition definition : after.byName()) {
      for (VectorEmbedding embedding : definition.version().vectorEmbeddings()) {
        if (embedding.provider().isEmpty()) {
          validationErrors.add("embedding Provider cannot be empty");
        }
        if (!PROVIDERS.contains(embedding.provider())) {
          validationErrors.add("unknown embedding provider", "Provider", embedding.provider());
        }
        if (embedding.model().isEmpty()) {
          validationErrors.add("embedding Model cannot be empty");
        }
      }
    }
  }
}
