import { after, before, describe } from "node:test";
import { accessTests } from "./access.js";
import { browserTest } from "./browser.js";
import { feedTests } from "./feed.js";
import { migrationTests } from "./migration.js";
import { node } from "./node.js";
import { peerTests } from "./peer/all.js";
import { valueTests } from "./values.js";
import { writeTests } from "./writes.js";

const EXIT_MS = 30_000;

/** Runs only if something keeps the process alive after all databases were closed. */
function failForOpenResources(): void {
  console.error(`Error: the tests have left open: ${process.getActiveResourcesInfo()}`);
  process.exit(1);
}

// All tests share one node, because its start takes longer than most of them.
describe("defradb-rxdb", { timeout: 600_000 }, () => {
  before(() => node.open());
  after(() => node.close());
  writeTests();
  migrationTests();
  valueTests();
  accessTests();
  feedTests();
  browserTest();
});

describe("defradb-rxdb/peer", { timeout: 1_200_000 }, () => {
  peerTests();
  after(() => void setTimeout(failForOpenResources, EXIT_MS).unref());
});
