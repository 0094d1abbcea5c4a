package io.defradb.db.write;

import java.util.Map;

/** One of the commits that create a document, with its fields by name. */
record NewCommit(Map<String, FieldInput.Written> fields, CommitStyle style) {}
