package io.defradb.graphql;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.syntax.Document;
import java.util.List;

/**
 * Selects the operation to execute from a GraphQL document, by the {@code operationName} that the
 * client sent.
 */
final class OperationChoice {
  private OperationChoice() {}

  /**
   * Returns the operation, or throws INVALID_REQUEST with the Go node's message.
   *
   * @param name name of the operation; empty to select the only one
   */
  static Document.Operation choose(Document document, String name) {
    List<Document.Operation> operations = document.operations();
    if (!name.isEmpty()) {
      for (Document.Operation operation : operations) {
        if (name.equals(operation.name())) {
          return operation;
        }
      }
      throw refused("Unknown operation named \"" + name + "\".");
    }
    if (operations.isEmpty()) {
      throw refused("Must provide an operation.");
    }
    if (operations.size() > 1) {
      throw refused("Must provide operation name if query contains multiple operations.");
    }
    return operations.getFirst();
  }

  private static DefraException refused(String text) {
    return new DefraException(ErrorCode.INVALID_REQUEST, text);
  }
}
