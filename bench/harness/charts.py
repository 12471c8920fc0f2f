"""Draws bar charts as SVG images."""

import statistics
from html import escape

from .samples import format_samples

# All sizes are in pixels.
MARGIN = 20
WIDTH = 760
BAR_LEFT = 120
MAX_BAR_WIDTH = 470
BAR_HEIGHT = 16
ROW_HEIGHT = 22

CLARION_COLOR = "#3f51b5"
OTHER_COLOR = "#8c959f"


def draw_chart(measurements, caption):
    """Draws the medians of measurements that have the same unit. All bars share a scale, which starts at zero."""
    largest = max(statistics.median(samples) for row in measurements.values() for samples in row["samples"].values())
    elements = []
    y = MARGIN
    for name, row in measurements.items():
        elements.append(_draw_text(MARGIN, y, name, weight="bold"))
        y += ROW_HEIGHT
        for product, samples in row["samples"].items():
            width = MAX_BAR_WIDTH * statistics.median(samples) / largest
            color = CLARION_COLOR if product.startswith("Clarion") else OTHER_COLOR
            elements += [
                _draw_text(MARGIN, y, product),
                f'<rect x="{BAR_LEFT}" y="{y}" width="{width:.1f}" height="{BAR_HEIGHT}" fill="{color}"/>',
                _draw_text(BAR_LEFT + width + 6, y, format_samples(samples, row["unit"])),
            ]
            y += ROW_HEIGHT
        y += ROW_HEIGHT // 2
    height = y + BAR_HEIGHT + MARGIN
    return "\n".join([
        (f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{height}" viewBox="0 0 {WIDTH} {height}"'
         ' role="img" font-family="Helvetica, Arial, sans-serif" font-size="13" fill="#1f2328">'),
        f"<title>{escape('; '.join(measurements))}</title>",
        f'<rect width="{WIDTH}" height="{height}" rx="8" fill="#ffffff"/>',
        *elements,
        _draw_text(MARGIN, y, caption),
        "</svg>\n",
    ])


def _draw_text(x, top, text, weight="normal"):
    return f'<text x="{x:.0f}" y="{top + BAR_HEIGHT - 3}" font-weight="{weight}">{escape(text)}</text>'
