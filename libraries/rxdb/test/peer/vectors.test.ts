import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { it } from "node:test";
import type { Page } from "playwright-core";
import { bundle } from "../chromium.js";
import { world } from "./world.js";

/** A folder beside the checkout wins over the small set in the repository, as in the Maven build. */
const FOLDERS = [
  process.env.VECTORS ?? "../../../shared/vectors",
  "../core/src/test/resources/golden",
];

/** The vectors store nothing, so they share a page, which is closed with the browser. */
async function openPage(): Promise<Page> {
  const page = await world.browser.newPage();
  page.on("pageerror", assert.ifError);
  await page.goto(world.url);
  await page.addScriptTag({ content: await bundle("test/peer/replay.ts", "replay") });
  return page;
}

export default function vectorTests(): void {
  let page: Page | undefined;
  for (const name of ["docids", "blocks", "block_decoding", "identities", "counters", "merges"]) {
    it(`passes the vectors of ${name} in Chromium`, async (t) => {
      const file = FOLDERS.map((folder) => `${folder}/${name}.json`).find((it) => existsSync(it));
      page ??= await openPage();

      const text = JSON.stringify(await readFile(file ?? "", "utf8"));
      const result = await page.evaluate<{ checked: number; stricter?: string[] }>(
        `replay.${name}(${text})`,
      );

      t.diagnostic(JSON.stringify(result));
      assert.ok(result.checked > 4 * (result.stricter?.length ?? 0));
    });
  }
}
