"""Formats the samples of a measurement."""

import statistics


def format_samples(samples, unit):
    """Returns the median, followed by the range if the samples differ."""
    if not samples:
        return "Not measured"
    if any(isinstance(sample, str) for sample in samples):
        return ", ".join(sample if isinstance(sample, str) else format_samples([sample], unit) for sample in samples)
    separator = "" if unit in ("", "%") else " "
    median = f"{_format_number(statistics.median(samples))}{separator}{unit}"
    low = _format_number(min(samples))
    high = _format_number(max(samples))
    return median if low == high else f"{median} ({low} to {high})"


def _format_number(value):
    """Rounds to two significant digits, or to three from 100 upward."""
    digits = 2 if value < 100 else 3
    return f"{float(f'{value:.{digits}g}'):,.10g}"
