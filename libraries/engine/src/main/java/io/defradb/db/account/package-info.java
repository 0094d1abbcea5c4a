/**
 * The account of a node's accepted writes, which every status reads as an {@link
 * io.defradb.db.account.Account}. The code that withholds or drops a write records that in the
 * {@link io.defradb.db.account.NoticeStore}.
 */
@NullMarked
package io.defradb.db.account;

import org.jspecify.annotations.NullMarked;
