"""Usage: cut_power.py MOUNT [PID [FILE...]]

Stops the process, writes the files to the disk, and discards everything else that the file system
has not synced. Prints the time of the stop in epoch milliseconds.
"""
import contextlib, fcntl, glob, os, signal, struct, sys, time

FS_IOC_SHUTDOWN, NO_LOG_FLUSH = 0x8004587D, 2


def is_running(pid):
    for stat in glob.glob(f"/proc/{pid}/task/*/stat"):
        with contextlib.suppress(OSError), open(stat) as file:
            if file.read().rpartition(")")[2].split()[0] not in "TZX":
                return True
    return False


stopped = time.time()
if len(sys.argv) > 2:
    # A sync that the cut interrupts can report success, so no thread may run afterwards.
    os.kill(int(sys.argv[2]), signal.SIGSTOP)
    while is_running(sys.argv[2]):
        if time.time() > stopped + 60:
            sys.exit("the process does not stop")
        time.sleep(0.01)
for name in sys.argv[3:]:
    with contextlib.suppress(FileNotFoundError):
        os.fsync(os.open(name, os.O_RDONLY))
fcntl.ioctl(os.open(sys.argv[1], os.O_RDONLY), FS_IOC_SHUTDOWN, struct.pack("I", NO_LOG_FLUSH))
print(int(stopped * 1000))
