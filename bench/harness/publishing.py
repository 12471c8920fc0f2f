"""Stores results in results.json, and generates the tables and the charts from that file."""

import json
import re
import sys
from pathlib import Path

from .catalog import SCENARIOS
from .charts import draw_chart
from .samples import format_samples

ROOT = Path(__file__).resolve().parents[2]
RESULTS = ROOT / "bench/results.json"
PAGE = ROOT / "docs/benchmarks/index.md"
IMAGES = ROOT / "docs/images"
BLOCK = re.compile(r"(<!-- bench/render: (\S+) -->\n).*?(<!-- end -->)", re.DOTALL)


def publish(name, result):
    results = json.loads(_read(RESULTS)) | {name: result}
    text = json.dumps(results, indent=2, ensure_ascii=False)
    with_one_line_per_list = re.sub(r"\[\n[^]]*]", lambda samples: json.dumps(json.loads(samples[0])), text)
    RESULTS.write_text(with_one_line_per_list + "\n", encoding="utf-8")
    update_files()


def update_files():
    for path, text in _generate_files().items():
        if text is None:
            path.unlink()
        else:
            path.write_text(text, encoding="utf-8")


def find_outdated_files():
    return [path.relative_to(ROOT) for path, text in _generate_files().items() if _read(path) != text]


def format_result(name, result):
    """Returns a Markdown table with a column for each product, followed by the conditions."""
    measurements = result["measurements"]
    products = list(dict.fromkeys(product for row in measurements.values() for product in row["samples"]))
    rows = [["Measurement", *products, "Samples"]]
    for measurement, row in measurements.items():
        cells = [format_samples(row["samples"].get(product), row["unit"]) for product in products]
        counts = [str(len(row["samples"].get(product, []))) for product in products]
        rows.append([measurement, *cells, counts[0] if len(set(counts)) == 1 else ", ".join(counts)])
    lines = [f"| {' | '.join(row)} |" for row in rows]
    lines.insert(1, "|---" * len(rows[0]) + "|")
    versions = ", ".join(f"{software} {version}" for software, version in result["versions"].items())
    conditions = (f"`bench/scenarios {name}` at commit `{result['commit'][:8]}` on {result['date']}, with {versions}. "
                  f"Machine: {result['machine']}, {result['idlePercent']}% idle before the run.")
    return "\n".join([*lines, "", conditions])


def _generate_files():
    """Returns the content of each generated file, or None for a chart that has no result."""
    results = json.loads(_read(RESULTS))
    page = _read(PAGE)
    if sorted(block[2] for block in BLOCK.finditer(page)) != sorted(SCENARIOS):
        sys.exit(f"{PAGE} has the wrong bench/render blocks. Use one for each of {', '.join(SCENARIOS)}.")
    files = dict.fromkeys(IMAGES.glob("benchmark-*.svg"))
    texts = {name: f"Not yet measured. Run `bench/scenarios {name}`." for name in SCENARIOS}
    for name, result in results.items():
        if name not in SCENARIOS:
            sys.exit(f'{RESULTS} contains the unknown scenario "{name}". Remove its entry.')
        texts[name] = format_result(name, result)
        if chart_filter := SCENARIOS[name].chart_filter:
            image = IMAGES / f"benchmark-{name}.svg"
            rows = {title: row for title, row in result["measurements"].items() if chart_filter in title}
            files[image] = draw_chart(rows, f"Lower is better. Commit {result['commit'][:8]}, {result['machine']}.")
            texts[name] = f"![Bar chart of results from the table below](../images/{image.name})\n\n{texts[name]}"
    files[PAGE] = BLOCK.sub(lambda block: f"{block[1]}\n{texts[block[2]]}\n\n{block[3]}", page)
    return files


def _read(path):
    return path.read_text(encoding="utf-8") if path.exists() else None
