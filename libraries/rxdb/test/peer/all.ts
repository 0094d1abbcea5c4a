import { after, afterEach, before } from "node:test";
import { commitTests } from "./commits.js";
import { faultTests } from "./faults.js";
import { limitTests } from "./limits.js";
import { meshTests } from "./mesh.js";
import { vectorTests } from "./vectors.js";
import { world } from "./world.js";

export function peerTests(): void {
  before(() => world.open());
  afterEach(() => world.reset());
  after(() => world.close());
  vectorTests();
  commitTests();
  limitTests();
  faultTests();
  meshTests();
}
