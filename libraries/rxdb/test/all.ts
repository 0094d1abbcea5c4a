import { after, before, describe } from "node:test";
import { accessTests } from "./access.js";
import { browserTest } from "./browser.js";
import { feedTests } from "./feed.js";
import { node } from "./node.js";
import { valueTests } from "./values.js";
import { writeTests } from "./writes.js";

// All tests share one node, because its start takes longer than most of them.
describe("defradb-rxdb", { timeout: 600_000 }, () => {
  before(() => node.open());
  after(() => node.close());
  writeTests();
  valueTests();
  accessTests();
  feedTests();
  browserTest();
});
