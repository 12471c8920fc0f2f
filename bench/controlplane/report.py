"""Collects the results, and publishes them in bench/results.json and on the results page."""

import json
import os
import re
import sys

from testcluster.layout import REPOSITORY
from testcluster.system import run

from .products import PRODUCTS


class Report:
    def __init__(self, rounds):
        self.moves = {}
        self._seconds = {}
        self._conditions = f"Runs per fault: {rounds}. Load average before the benchmark: {os.getloadavg()[0]:.1f}."

    def add(self, measurement, product, seconds):
        self._seconds.setdefault(measurement, {}).setdefault(product, []).append(seconds)
        print(f"{measurement}: {product.name}: {seconds:.2f} s", file=sys.stderr, flush=True)

    def format_table(self):
        rows = [["Measurement", *(product.name for product in PRODUCTS)]]
        rows += [[group["title"], *(bar["text"] for bar in group["bars"])] for group in self._create_groups()]
        rows.append(["All API servers slow: moves", *(str(self.moves[product]) for product in PRODUCTS)])
        lines = [f"| {' | '.join(row)} |" for row in rows]
        lines.insert(1, "|---" * len(rows[0]) + "|")
        return "\n".join([*lines, "", self._conditions])

    def publish(self):
        """Replaces the chart and the table, which have the same values."""
        results = REPOSITORY / "bench/results.json"
        charts = json.loads(results.read_text(encoding="utf-8"))
        charts["benchmark-control-plane-vip.svg"] = {
            "title": "Virtual IP for the API server: time until clients recover",
            "conditions": [
                "bench/scenarios control-plane-vip. Three nodes on one machine, with all products in the same run.",
                self._conditions,
                "Lower is better. A lighter bar shows the range across runs.",
            ],
            "groups": self._create_groups(),
        }
        text = json.dumps(charts, indent=2, ensure_ascii=False)
        with_one_line_per_bar = re.sub(r'\{\s+"label"[^}]*\}', lambda bar: json.dumps(json.loads(bar[0])), text)
        results.write_text(with_one_line_per_bar + "\n", encoding="utf-8")

        page = REPOSITORY / "docs/benchmarks/index.md"
        table = r"(?s)\| Measurement \| Clarion \| keepalived \|.*?\nRuns per fault[^\n]*"
        page.write_text(re.sub(table, self.format_table(), page.read_text(encoding="utf-8")), encoding="utf-8")
        run(REPOSITORY / "bench/charts")

    def _create_groups(self):
        return [{"title": title, "unit": "s", "bars": [_create_bar(product, samples[product]) for product in PRODUCTS]}
                for title, samples in self._seconds.items()]


def _create_bar(product, samples):
    digits = 2 if max(samples) < 1 else 1
    low = round(min(samples), digits)
    high = round(max(samples), digits)
    text = f"{low:.{digits}f} s" if low == high else f"{low:.{digits}f} to {high:.{digits}f} s"
    return {"label": product.name, "value": low, "max": high, "text": text}
