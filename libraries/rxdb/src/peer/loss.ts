import type { Block } from "./block.js";
import { compareBytes } from "./bytes.js";
import { cidsOf } from "./document.js";
import type { StoredDocument } from "./store.js";
import { isNull, NULL } from "./value.js";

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
  const commits = merged.filter(({ kind }) => kind === "composite");
  if (after.isDeleted) {
    return deletionOf(before, after, commits);
  }
  const lost = overwrittenFields(before, after);
  if (commits.some(({ priority }) => priority <= after.ownHeight)) {
    const fields = [...new Set([...differingRegisters(before, merged), ...lost])];
    const message = "another peer has created this key too, and the values are merged";
    return fields.length > 0 ? { fields, message } : undefined;
  }
  const message =
    "another peer has written the same fields at the same time, and its values have won";
  return lost.length > 0 ? { fields: lost, message } : undefined;
}

function deletionOf(
  before: StoredDocument,
  after: StoredDocument,
  commits: Block[],
): Loss | undefined {
  const isOwnBranch =
    cidsOf(after.heads).includes(after.ownCommits.at(-1) ?? "") || after.unconfirmed > 0;
  if (after.heads.length < 2 || !isOwnBranch) {
    return undefined;
  }
  if (!before.isDeleted) {
    return { fields: [], message: "another peer has deleted the document at the same time" };
  }
  const message = "this browser's delete also removes what another peer has created with this key";
  return commits.some(({ heads }) => heads.length === 0) ? { fields: [], message } : undefined;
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

/** Returns the registers to which two creations have given different first values. */
function differingRegisters(before: StoredDocument, merged: Block[]): string[] {
  return merged.flatMap(({ kind, fieldName = "", priority, data = NULL }) => {
    const own = before.fields.get(fieldName)?.data ?? NULL;
    const areSet = kind === "lww" && priority === 1n && !isNull(own) && !isNull(data);
    return areSet && compareBytes(own, data) !== 0 ? [fieldName] : [];
  });
}
