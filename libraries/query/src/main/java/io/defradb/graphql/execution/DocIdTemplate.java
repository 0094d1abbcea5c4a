package io.defradb.graphql.execution;

import io.defradb.document.DocId;
import io.defradb.graphql.ParsedRequest;
import io.defradb.request.CommitSelect;
import io.defradb.request.Request;
import io.defradb.request.RootField;
import io.defradb.request.Select;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The text of a query for one document, with a placeholder instead of its DocID. Clients usually
 * write the DocID into the text, so that no two requests are equal. Their templates are, and are
 * parsed, validated and planned once.
 *
 * @param text the query with the placeholder
 * @param docId the DocID that the query names
 */
record DocIdTemplate(String text, DocId docId) {
  private static final String ARGUMENT = "docID:";
  private static final String PLACEHOLDER = "bae-00000000-0000-0000-0000-000000000000";

  /**
   * Returns the template of a request whose only string is a DocID, as the value of {@code docID},
   * or else {@code null}.
   */
  static @Nullable DocIdTemplate of(GraphqlRequest request) {
    String query = request.query();
    int begin = query.indexOf('"') + 1;
    int end = begin + PLACEHOLDER.length();
    boolean isTemplate =
        begin > 0
            && query.lastIndexOf('"') == end
            && followsArgument(query, begin - 1)
            && hasDocIdAt(query, begin)
            && request.variables().isEmpty()
            && !request.canWrite();
    return isTemplate
        ? new DocIdTemplate(
            query.substring(0, begin) + PLACEHOLDER + query.substring(end),
            new DocId(query.substring(begin, end)))
        : null;
  }

  private static boolean followsArgument(String query, int quote) {
    int end = quote;
    while (end > 0 && query.charAt(end - 1) == ' ') {
      end--;
    }
    return query.startsWith(ARGUMENT, end - ARGUMENT.length());
  }

  /** Returns whether the text has the placeholder's form: hexadecimal digits for its zeros. */
  private static boolean hasDocIdAt(String query, int begin) {
    for (int i = 0; i < PLACEHOLDER.length(); i++) {
      char c = query.charAt(begin + i);
      char form = PLACEHOLDER.charAt(i);
      if (form == '0' ? (c < '0' || c > '9') && (c < 'a' || c > 'f') : c != form) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns the request of a parsed template if it is a query whose only field selects the
   * placeholder's document or its commits, or else {@code null}.
   */
  static @Nullable Request lookup(ParsedRequest parsed) {
    if (!(parsed instanceof ParsedRequest.Executable executable)) {
      return null;
    }
    Request request = executable.request();
    boolean isLookup =
        request.operation() == Request.Operation.QUERY
            && request.explain() == null
            && request.fields().size() == 1
            && selectsPlaceholder(request.fields().getFirst());
    return isLookup ? request : null;
  }

  private static boolean selectsPlaceholder(RootField field) {
    return field instanceof Select select
        ? List.of(PLACEHOLDER).equals(select.docIds())
        : field instanceof CommitSelect commits && PLACEHOLDER.equals(commits.docId());
  }
}
