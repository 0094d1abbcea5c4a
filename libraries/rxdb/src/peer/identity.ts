import { privateKeyFromRaw, publicKeyFromRaw } from "@libp2p/crypto/keys";
import { secp256k1 } from "@noble/curves/secp256k1.js";
import { bytesToHex, hexToBytes } from "@noble/hashes/utils.js";
import { base58btc } from "multiformats/bases/base58";
import { join, textOf, utf8 } from "./bytes.js";
import type { Identity } from "./options.js";

/** The content of a signature block. */
export interface Signature {
  header: { type: string; identity: Uint8Array };
  value: Uint8Array;
}

/** The key of a user. */
export interface Signer {
  did: string;
  sign(message: Uint8Array): Promise<Signature>;
}

/** Throws unless the identity has a key of a type that nodes verify. */
export function signerOf({ KeyType = "secp256k1", PrivateKey }: Identity): Signer {
  const digits = { secp256k1: 64, ed25519: 128 }[KeyType];
  if (!new RegExp(`^[0-9a-f]{${digits}}$`, "i").test(PrivateKey)) {
    throw new Error("identity must be the output of `defradb identity new`, parsed as JSON");
  }
  const raw = hexToBytes(PrivateKey);
  const key = privateKeyFromRaw(raw);
  const isEd25519 = KeyType === "ed25519";
  const named = isEd25519
    ? [Uint8Array.of(0xed, 1), key.publicKey.raw]
    : [Uint8Array.of(0xe7, 1), secp256k1.getPublicKey(raw, false)];
  const header = {
    type: isEd25519 ? "EdDSA" : "ES256K",
    identity: utf8(bytesToHex(key.publicKey.raw)),
  };
  return {
    did: `did:key:${base58btc.encode(join(named))}`,
    sign: async (message) => ({ header, value: await key.sign(message) }),
  };
}

/** Returns false also for a malformed signature or key. */
export async function isValid(signature: Signature, message: Uint8Array): Promise<boolean> {
  try {
    const { header, value } = signature;
    const key = hexToBytes(textOf(header.identity));
    if (header.type === "ES256K") {
      return secp256k1.verify(value, message, key, { format: "der", lowS: false });
    }
    const isEd25519 = header.type === "EdDSA" && key.length === 32;
    return isEd25519 && (await publicKeyFromRaw(key).verify(message, value));
  } catch {
    return false;
  }
}
