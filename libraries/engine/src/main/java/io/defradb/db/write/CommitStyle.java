package io.defradb.db.write;

import java.util.function.LongUnaryOperator;

/**
 * The properties of a new commit's blocks that do not follow from its values.
 *
 * @param signsFields whether a field's first block is signed in addition to the commit
 * @param nonces returns the nonce of a counter block, given its height
 */
record CommitStyle(
    String versionId, boolean isSigned, boolean signsFields, LongUnaryOperator nonces) {}
