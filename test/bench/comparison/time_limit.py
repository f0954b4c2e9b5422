"""Interrupts the main thread when a block of code takes too long, wherever it is waiting.

Limits can be nested. An expired limit unwinds the stack with an exception that is not an `Exception`, so that no
handler inside the block can swallow it. Only the block that owns the limit turns it into a TimeoutError.
"""
import contextlib
import math
import signal
import time


class Expired(BaseException):
    """Unwinds the stack to the innermost block that has set the timer."""


def interrupt(signal_number, frame):
    raise Expired()


def set_timer(deadline):
    signal.setitimer(signal.ITIMER_REAL, 0 if deadline == math.inf else max(deadline - time.monotonic(), 0.001))


@contextlib.contextmanager
def time_limit(seconds):
    """Raises TimeoutError if the block takes longer than `seconds`. Only the main thread may use it."""
    now = time.monotonic()
    deadline, outer_deadline = now + seconds, now + (signal.getitimer(signal.ITIMER_REAL)[0] or math.inf)
    if outer_deadline <= deadline:
        yield
        return
    signal.signal(signal.SIGALRM, interrupt)
    try:
        set_timer(deadline)
        yield
    except Expired:
        raise TimeoutError(f"it was stopped after {seconds:.0f} s") from None
    finally:
        set_timer(outer_deadline)
