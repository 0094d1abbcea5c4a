// Runs one tier: the files *.test.ts with the argument "test", or *.long.ts with "long".
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { after, afterEach, before, describe } from "node:test";
import { node } from "./node.js";
import { world } from "./peer/world.js";

const EXIT_MS = 30_000;

/** Runs only if something keeps the process alive after all databases were closed. */
function failForOpenResources(): void {
  console.error(`Error: the tests have left open: ${process.getActiveResourcesInfo()}`);
  process.exit(1);
}

const files = readdirSync("test", { recursive: true, encoding: "utf8" }).sort();
for (const file of files.filter((it) => /(?<!\.test|\.long)\.ts$/.test(it))) {
  const hasTests = /^\s*(it|test)\(/m.test(readFileSync(`test/${file}`, "utf8"));
  assert.ok(!hasTests, `${file} has tests, so its name must end with .test.ts or .long.ts`);
}

/** Returns a function that declares the tier's tests of one mode. */
async function load(isPeer: boolean): Promise<() => void> {
  const modules = await Promise.all(
    files
      .filter((it) => it.endsWith(`.${process.argv[2]}.ts`) && it.startsWith("peer/") === isPeer)
      .map((it) => import(`./${it.replace(/ts$/, "js")}`)),
  );
  assert.ok(modules.length > 0, 'the argument must be "test" or "long"');
  return () => {
    for (const module of modules) {
      module.default();
    }
  };
}

const [clientTests, peerTests] = [await load(false), await load(true)];

// The tests of a mode share one node, because its start takes longer than most of them.
describe("defradb-rxdb", { timeout: 1_200_000 }, () => {
  before(() => node.open());
  after(() => node.close());
  clientTests();
});

describe("defradb-rxdb/peer", { timeout: 1_200_000 }, () => {
  before(() => world.open());
  afterEach(() => world.reset());
  after(() => world.close());
  peerTests();
  after(() => void setTimeout(failForOpenResources, EXIT_MS).unref());
});
