import { signerOf } from "../../dist/peer/identity.js";
import { Replica } from "../../dist/peer/replica.js";
import { Store } from "../../dist/peer/store.js";
import { parseTypes, type Type } from "../../dist/peer/type.js";
import { Writes } from "../../dist/peer/writes.js";

/** Adds a document to the page's store whose signature is that of another message. */
export async function forge(typeName: string): Promise<void> {
  const store = await Store.open("test", () => {});
  const [type] = parseTypes((await store.setting<string>(`type/${typeName}`)) ?? "", [typeName]);
  const { did, sign } = signerOf(store.self.identity);
  const writes = new Writes(new Replica(store), type as Type, {
    did,
    sign: () => sign(Uint8Array.of(1)),
  });
  await store.save([await writes.create({ id: "forged" })]);
  store.close();
}
