"""Measures Clarion and MetalLB in large clusters without kubelets. docs/benchmarks/method.md has the method."""
