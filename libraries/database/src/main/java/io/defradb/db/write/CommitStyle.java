package io.defradb.db.write;

import java.util.function.LongSupplier;

/**
 * The properties of a new commit's blocks that do not follow from its values.
 *
 * @param signsFields whether a field's first block is signed in addition to the commit
 * @param nonces supplies the nonce of each counter block
 */
record CommitStyle(String versionId, boolean isSigned, boolean signsFields, LongSupplier nonces) {}
