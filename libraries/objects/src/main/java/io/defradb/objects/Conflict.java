package io.defradb.objects;

import io.defradb.api.PublicApi;
import java.util.AbstractList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The result of merging two concurrent changes of the same fields. Every node keeps the same
 * values.
 *
 * @param kept the object after the merge; its last values if it is deleted
 * @param lost the same object with the values that have lost
 * @param fields the names of the fields in conflict, sorted
 * @param isDeleted whether the values have lost because the object was deleted
 */
@PublicApi
public record Conflict<T>(T kept, T lost, List<String> fields, boolean isDeleted) {
  public Conflict {
    fields = fields instanceof Fields ? fields : List.copyOf(fields);
  }

  /** Creates a conflict with its {@link #ancestor}. */
  public Conflict(T kept, T lost, List<String> fields, boolean isDeleted, @Nullable T ancestor) {
    this(kept, lost, new Fields(fields, ancestor), isDeleted);
  }

  /**
   * Returns the last state of the object that both sides knew. It is empty if they have created the
   * object separately, or if retention has removed that state. It takes no part in equality.
   */
  @SuppressWarnings("unchecked") // the constructor has received it as a T
  public Optional<T> ancestor() {
    return fields instanceof Fields names
        ? Optional.ofNullable((T) names.ancestor)
        : Optional.empty();
  }

  /**
   * Carries the ancestor, because a fifth component would break the record patterns of
   * applications.
   */
  private static final class Fields extends AbstractList<String> {
    private final List<String> names;
    private final @Nullable Object ancestor;

    Fields(List<String> names, @Nullable Object ancestor) {
      this.names = List.copyOf(names);
      this.ancestor = ancestor;
    }

    @Override
    public String get(int index) {
      return names.get(index);
    }

    @Override
    public int size() {
      return names.size();
    }
  }
}
