package io.defradb.dag;

import io.defradb.crypto.KeyType;
import io.defradb.crypto.PublicKey;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.identity.PublicIdentity;
import io.defradb.multiformats.Bytes;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;

/**
 * Verifies the digital signature of a commit block and returns the signer's DID. It caches up to
 * {@value #SIGNERS_MAX} signers, so that their keys are not parsed for each block. Safe for use by
 * many threads.
 */
public final class SignatureCheck {
  /** Twice the connections of a hub, each of whose devices signs with its own key. */
  private static final int SIGNERS_MAX = 8192;

  private final Map<SignerName, KnownSigner> identities = new ConcurrentHashMap<>();

  public SignatureCheck() {}

  private record SignerName(String type, Bytes identity) {}

  private record KnownSigner(String did, BiPredicate<byte[], byte[]> verifier) {}

  /**
   * Verifies the signature and returns the DID of the signer.
   *
   * @throws DefraException SIGNATURE_INVALID
   */
  public String signer(Block block, Bytes signatureBlock) {
    SignatureBlock signature = SignatureBlock.decode(signatureBlock.unsafeArray());
    KnownSigner identity = identity(new SignerName(signature.type(), signature.identity()));
    var signed = new Block(block.delta(), block.heads(), block.links(), block.encryption(), null);
    boolean isValid =
        identity.verifier().test(BlockCodec.encode(signed), signature.value().unsafeArray());
    if (!isValid) {
      throw new DefraException(ErrorCode.SIGNATURE_INVALID, "signature verification failed");
    }
    return identity.did();
  }

  private KnownSigner identity(SignerName name) {
    KnownSigner known = identities.get(name);
    if (known == null) {
      PublicIdentity parsed = parse(name);
      known = new KnownSigner(parsed.did(), parsed.publicKey().verifier());
      if (identities.size() >= SIGNERS_MAX) {
        identities.clear(); // active signers are cached again soon
      }
      identities.put(name, known);
    }
    return known;
  }

  private static PublicIdentity parse(SignerName name) {
    for (KeyType type : KeyType.values()) {
      if (type.algorithm().equals(name.type()) && type != KeyType.SECP256R1) {
        try {
          return PublicIdentity.of(PublicKey.parse(type, name.identity().toUtf8()));
        } catch (DefraException e) {
          throw new DefraException(ErrorCode.SIGNATURE_INVALID, "signature verification failed", e);
        }
      }
    }
    throw new DefraException(
        ErrorCode.SIGNATURE_INVALID, "unsupported signature type", "Type", name.type());
  }
}
