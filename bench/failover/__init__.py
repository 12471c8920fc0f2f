"""Measures what clients see when a node fails or the speakers are upgraded, with Clarion and MetalLB."""
