package io.defradb.query;

import io.defradb.db.CollectionRanges;
import io.defradb.db.DocumentCursor;
import io.defradb.db.DocumentReader;
import io.defradb.db.RangeReader;
import io.defradb.db.StoredDocument;
import io.defradb.db.Transaction;
import io.defradb.db.ValueRange;
import io.defradb.schema.IndexDescription;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Offers no range, so that keys and links are found by scans. */
final class NoRanges implements CollectionRanges {
  /** Returns a view of a transaction whose readers have no ranges. */
  static Transaction in(Transaction transaction) {
    return replacing(
        Transaction.class,
        transaction,
        "documents",
        reader ->
            replacing(
                DocumentReader.class, (DocumentReader) reader, "ranges", any -> new NoRanges()));
  }

  private static <T> T replacing(
      Class<T> type, T target, String name, UnaryOperator<Object> result) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              Object returned = method.invoke(target, arguments);
              return method.getName().equals(name) ? result.apply(returned) : returned;
            }));
  }

  @Override
  public @Nullable RangeReader open(ValueRange range) {
    return null;
  }

  @Override
  public @Nullable DocumentCursor union(List<RangeReader> ranges) {
    return null;
  }

  @Override
  public long collectionSize() {
    return 0;
  }

  @Override
  public String position(IndexDescription index, StoredDocument document) {
    throw new UnsupportedOperationException();
  }
}
