package io.defradb.v019.explain;

import io.defradb.db.StoredDocument;
import io.defradb.document.Value;
import io.defradb.request.Request.Explain;
import org.jspecify.annotations.Nullable;

/**
 * Imitates the Go implementation's {@code multiScanNode}, a collection scan whose rows several
 * joins share, only to produce GraphQL {@code @explain} output. It advances when all of them have
 * read its row.
 */
final class SharedScan extends Step {
  private final ScanStep scan;
  private final int readers;
  private int begun;
  private int requests;
  private boolean isRow;

  SharedScan(ScanStep scan, int readers) {
    super("multiScanNode", ExplainJsonBuilder.EMPTY);
    this.scan = scan;
    this.readers = readers;
  }

  @Override
  void begin() {
    if (begun == 0) {
      scan.begin();
      requests = 0;
    }
    begun = (begun + 1) % readers;
  }

  @Override
  boolean advance() {
    if (requests == 0) {
      isRow = scan.next();
    }
    requests = (requests + 1) % readers;
    return isRow;
  }

  @Override
  @Nullable StoredDocument document() {
    return scan.document();
  }

  @Override
  Value explained(Explain type) {
    Value explained = scan.explained(type);
    return type == Explain.DEBUG && readers > 1
        ? ExplainJsonBuilder.of("multiScanNode", explained)
        : explained;
  }
}
