"""Compares clarion vip with keepalived. docs/benchmarks/method.md describes the measurements."""
