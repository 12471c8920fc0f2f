"""Runs one scenario for each product, and prints a table. Start it with bench/scenarios."""

import argparse
import contextlib
import sys

from testcluster.system import ClusterError

from . import scenarios
from .cluster import Cluster
from .measuring import Results
from .products import PRODUCTS


def parse_options():
    parser = argparse.ArgumentParser(prog="bench/scenarios")
    commands = parser.add_subparsers(required=True, metavar="SCENARIO")

    def add_scenario(name, run, nodes, services, endpoints):
        command = commands.add_parser(name, formatter_class=argparse.ArgumentDefaultsHelpFormatter)
        command.set_defaults(run=run)
        command.add_argument("--nodes", type=int, default=nodes, help="the number of nodes, up to 8,000")
        command.add_argument("--services", type=int, default=services, help="the number of Services, up to 30,000")
        command.add_argument("--endpoints", type=int, default=endpoints, help="the endpoints of each Service")
        command.add_argument("--product", choices=PRODUCTS, help="measure only this product")
        command.add_argument("--limit", type=int, default=120, help="the time limit of each step, in seconds")
        command.add_argument("--logs", metavar="FOLDER", help="keep the logs and the CLI's output in this folder")
        return command

    scale = add_scenario("scale", scenarios.run_scale, nodes=5_000, services=10_000, endpoints=15)
    scale.add_argument("--speakers", type=int, default=3, help="the number of nodes with a real speaker")
    add_scenario("many-nodes", scenarios.run_many_nodes, nodes=20, services=500, endpoints=1)
    return parser.parse_args()


def main():
    options = parse_options()
    results = Results()
    exit_code = 0
    for product in [PRODUCTS[options.product]] if options.product else PRODUCTS.values():
        if not product.manifests[0].exists():
            print(f"Skipping {product.name}: {product.manifests[0]} not found. Run tests/tools/install.")
            continue
        results.begin(product.name)
        try:
            with contextlib.closing(Cluster(product, options)) as cluster:
                cluster.create()
                options.run(cluster, results)
        except (ClusterError, OSError) as error:
            results.log(f"stopped: {error}")
            exit_code = 1
    results.print_table()
    return exit_code


sys.exit(main())
