import type { Block } from "./block.js";
import { compareBytes } from "./bytes.js";
import { cidsOf } from "./document.js";
import type { StoredDocument } from "./store.js";
import { isNull } from "./value.js";

/** How a merge has changed the effect of local writes that the other authors had not seen. */
export interface Loss {
  fields: string[];
  message: string;
}

/** Returns the loss of a merge, if there is one. Each write is reported once. */
export function lossOf(
  before: StoredDocument,
  after: StoredDocument,
  merged: Block[],
): Loss | undefined {
  if (after.isDeleted) {
    const isOwnBranch =
      cidsOf(after.heads).includes(after.ownCommits.at(-1) ?? "") || after.unconfirmed > 0;
    return !before.isDeleted && after.heads.length > 1 && isOwnBranch
      ? { fields: [], message: "another peer has deleted the document at the same time" }
      : undefined;
  }
  const lost = overwrittenFields(before, after);
  const isCreatedTwice = merged.some(
    (it) => it.kind === "composite" && it.priority <= after.ownHeight,
  );
  const differing = isCreatedTwice ? differingFields(before, merged) : [];
  if (differing.length > 0) {
    const message =
      "another peer has created this key too; the values are merged, and counters are added";
    return { fields: [...new Set([...differing, ...lost])], message };
  }
  const message =
    "another peer has written the same fields at the same time, and its values have won";
  return lost.length > 0 ? { fields: lost, message } : undefined;
}

function overwrittenFields(before: StoredDocument, after: StoredDocument): string[] {
  const lost = [];
  for (const [name, cid] of after.ownBlocks) {
    const [old, now] = [before.fields.get(name), after.fields.get(name)];
    if (old && now && compareBytes(old.data, now.data) !== 0) {
      after.ownBlocks.delete(name);
      lost.push(...(cidsOf(now.heads).includes(cid) ? [name] : []));
    }
  }
  return lost;
}

/** Returns the fields to which both creations have given a first value, unless it is the same. */
function differingFields(before: StoredDocument, merged: Block[]): string[] {
  return merged.flatMap(({ kind, fieldName = "", priority, data }) => {
    const own = before.fields.get(fieldName)?.data;
    const areSet = priority === 1n && !isNull(own) && !isNull(data);
    const differ = () =>
      kind === "counter" || compareBytes(own as Uint8Array, data as Uint8Array) !== 0;
    return areSet && differ() ? [fieldName] : [];
  });
}
