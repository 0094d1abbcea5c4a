package io.defradb.cli.backup;

import io.defradb.cli.command.Call;
import io.defradb.cli.command.CommandException;
import io.defradb.db.verify.Finding;
import io.defradb.db.verify.Observer;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.node.RestoredStore;
import io.defradb.text.ControlCharacters;
import java.util.concurrent.TimeUnit;

/** Verifies an extracted backup, and prints the findings as warnings. */
final class StoreCheck implements Observer {
  private static final int SHOWN_MAX = 20;
  private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Call call;
  private long shownNanos = System.nanoTime();
  private long count;
  private boolean isDamaged;

  private StoreCheck(Call call) {
    this.call = call;
  }

  /**
   * Throws if the store is damaged. Otherwise it returns the number of the findings that the
   * original node had as well: broken rules, and documents that a repair has not recovered.
   */
  static long run(Call call, RestoredStore store) {
    var check = new StoreCheck(call);
    store.verify(check);
    if (check.isDamaged) {
      throw new CommandException(
          "the store in the backup is damaged: choose another --backup, or restore it with --no-verify and run `defradb repair`",
          new DefraException(ErrorCode.CORRUPT, "the store is damaged"));
    }
    return check.count;
  }

  @Override
  public void found(Finding finding) {
    isDamaged |= finding.kind() != Finding.Kind.RULE && finding.kind() != Finding.Kind.LOST;
    if (++count <= SHOWN_MAX) {
      call.warn(ControlCharacters.escape(finding.toString()));
    }
  }

  @Override
  public void progress(String step, long items) {
    if (System.nanoTime() - shownNanos >= PROGRESS_NANOS) {
      shownNanos = System.nanoTime();
      call.console().err().println("Checked " + items + " " + step);
    }
  }
}
