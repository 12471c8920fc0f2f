"""Waits for conditions."""
import time

DEFAULT_TIMEOUT_SECONDS = 30
POLL_INTERVAL_SECONDS = 0.25


def wait_until(description, observe, is_expected=bool, timeout_seconds=DEFAULT_TIMEOUT_SECONDS):
    """Calls observe until is_expected accepts its result, and returns that result."""
    deadline = time.monotonic() + timeout_seconds
    while not is_expected(value := observe()):
        if time.monotonic() > deadline:
            raise AssertionError(f"Timed out after {timeout_seconds}s waiting until {description}. Last seen: {value}")
        time.sleep(POLL_INTERVAL_SECONDS)
    return value
