package io.defradb.sourcehub.chain;

import io.defradb.crypto.PublicKey;

/** The names and forms in which versions of the chain differ. */
public enum Profile {
  /** The chain of DefraDB v0.19. */
  SOURCEHUB("sourcehub.acp", "source"),
  /** The renamed chain. The profile follows its sources and was not tried. */
  VERA("vera.acp", "vera");

  private static final String DOC_ID_PREFIX = "bae-";

  private final String protoPackage;
  private final String addressPrefix;

  Profile(String protoPackage, String addressPrefix) {
    this.protoPackage = protoPackage;
    this.addressPrefix = addressPrefix;
  }

  /** Returns the profile of a name in lower case; throws INVALID_CONFIG for other names. */
  public static Profile named(String name) {
    return switch (name) {
      case "sourcehub" -> SOURCEHUB;
      case "vera" -> VERA;
      default -> throw ChainErrors.invalidSetting("the profile must be sourcehub or vera", name);
    };
  }

  /** Returns the full name of a service or message of the module {@code acp}. */
  public String qualify(String name) {
    return protoPackage + "." + name;
  }

  /** Returns the address of an account. */
  public String address(PublicKey key) {
    return AccountAddress.of(addressPrefix, key);
  }

  /** Returns the ID of the object that stands for a document. */
  public String objectId(String docId) {
    return this == VERA && docId.startsWith(DOC_ID_PREFIX)
        ? docId.substring(DOC_ID_PREFIX.length())
        : docId;
  }

  /** Returns the DocID that an object stands for. */
  public String docId(String objectId) {
    return this == VERA ? DOC_ID_PREFIX + objectId : objectId;
  }

  /** Returns whether owners have every permission without being named in its expression. */
  public boolean hasImplicitOwner() {
    return this == VERA;
  }
}
