"""Measures Clarion and MetalLB in large clusters without kubelets."""
