package io.defradb.query.operator;

import io.defradb.dag.DagLink;
import io.defradb.dag.SignatureBlock;
import io.defradb.document.JsonWriter;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.query.plan.Output;
import io.defradb.query.plan.SelectPlan;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Serializes query result rows into the JSON response, directly from their stored form. */
final class RowWriter {
  private final ExecutionContext executionContext;

  RowWriter(ExecutionContext executionContext) {
    this.executionContext = executionContext;
  }

  /** Writes all rows of the plan as a list. */
  void writeAll(SelectPlan plan, Row above, JsonWriter out) {
    try (Operator rows = executionContext.operators().open(plan.rows(), above)) {
      out.beginArray();
      for (Row row = rows.next(); row != null; row = rows.next()) {
        write(plan.outputs(), row, out);
      }
      out.endArray();
    }
  }

  private void writeFirst(SelectPlan plan, Row above, JsonWriter out) {
    try (Operator rows = executionContext.operators().open(plan.rows(), above)) {
      Row first = rows.next();
      if (first == null) {
        out.nullValue();
      } else {
        write(plan.outputs(), first, out);
      }
    }
  }

  void write(List<Output> outputs, Row row, JsonWriter out) {
    if (row instanceof DocumentRow returned) {
      executionContext.transaction().noteRead(returned.document());
    }
    out.beginObject();
    for (int i = 0; i < outputs.size(); i++) {
      Output output = outputs.get(i);
      out.name(output.name());
      write(output, row, out);
      executionContext.checkAnswer(out);
    }
    out.endObject();
  }

  private void write(Output output, Row row, JsonWriter out) {
    switch (output) {
      case Output.StoredField field -> row.writeValue(field.index(), field.valueKind(), out);
      case Output.Computed(_, var expression) ->
          out.value(executionContext.evaluator().evaluate(expression, row));
      case Output.FixedText(_, String text) -> out.string(text);
      case Output.Objects(_, var plan) -> writeAll(plan, row, out);
      case Output.SingleObject(_, var plan) -> writeFirst(plan, row, out);
      case Output.Links(_, var parts) -> writeLinks(parts, row.commit(), out);
      case Output.Signature(_, var parts) -> writeSignature(parts, row.commit(), out);
    }
  }

  private static void writeLinks(
      List<Output.Part> parts, @Nullable CommitRow commit, JsonWriter out) {
    out.beginArray();
    if (commit != null) {
      for (Cid head : commit.block().heads()) {
        writeLink(parts, "_head", head, out);
      }
      for (DagLink link : commit.block().links()) {
        writeLink(parts, link.name(), link.cid(), out);
      }
    }
    out.endArray();
  }

  private static void writeLink(List<Output.Part> parts, String linkName, Cid cid, JsonWriter out) {
    out.beginObject();
    for (Output.Part part : parts) {
      out.name(part.name());
      switch (part.field()) {
        case "cid" -> out.string(cid.toString());
        case "name" -> writeText(linkName.isEmpty() ? null : linkName, out);
        default -> out.string(part.typeName());
      }
    }
    out.endObject();
  }

  private void writeSignature(List<Output.Part> parts, @Nullable CommitRow commit, JsonWriter out) {
    SignatureBlock signature =
        commit == null ? null : executionContext.signature(commit.block().signature());
    if (signature == null) {
      out.nullValue();
      return;
    }
    out.beginObject();
    for (Output.Part part : parts) {
      out.name(part.name());
      switch (part.field()) {
        case "type" -> out.string(signature.type());
        case "identity" -> writeBase64(signature.identity(), out);
        case "value" -> writeBase64(signature.value(), out);
        default -> out.string(part.typeName());
      }
    }
    out.endObject();
  }

  private static void writeBase64(Bytes bytes, JsonWriter out) {
    writeText(CommitRow.base64(bytes), out);
  }

  private static void writeText(@Nullable String text, JsonWriter out) {
    if (text == null) {
      out.nullValue();
    } else {
      out.string(text);
    }
  }
}
