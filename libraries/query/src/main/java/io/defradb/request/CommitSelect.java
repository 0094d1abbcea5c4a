package io.defradb.request;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A parsed GraphQL query on the commit history, with its arguments and selected fields. It is
 * {@code commits}, {@code latestCommits}, their aliases with an underscore, or {@code _version} of
 * a document.
 *
 * @param kind which of these it is
 * @param docId the document; null for all
 * @param fieldName the field whose commits are selected; null if not given
 * @param isFieldNameNull whether an explicit null was given, which selects only collection commits
 * @param depth number of levels; null for all
 * @param writtenOrder the order; null if not given, see {@link Select}
 */
public record CommitSelect(
    String responseName,
    Kind kind,
    @Nullable String docId,
    @Nullable String cid,
    @Nullable String fieldName,
    boolean isFieldNameNull,
    @Nullable Long depth,
    @Nullable List<Order> writtenOrder,
    @Nullable List<String> groupBy,
    Page page,
    List<Selection> selections)
    implements RootField, Selection {

  public enum Kind {
    COMMITS,
    LATEST_COMMITS,
    VERSION,
    /**
     * The {@code links} or the {@code signature} of a commit: an object inside a commit, named by
     * {@code fieldName}.
     */
    PART,
    /** The {@code _group} of grouped commits. */
    GROUP
  }

  public CommitSelect {
    writtenOrder = writtenOrder == null ? null : List.copyOf(writtenOrder);
    groupBy = groupBy == null ? null : List.copyOf(groupBy);
    selections = List.copyOf(selections);
  }

  /** Returns the sort order; empty if none is given. */
  public List<Order> order() {
    return writtenOrder == null ? List.of() : writtenOrder;
  }

  /** Returns the number of {@code _group} selections directly inside this one. */
  public int groups() {
    return (int)
        selections.stream()
            .filter(it -> it instanceof CommitSelect below && below.kind() == Kind.GROUP)
            .count();
  }
}
