"""Runs the scenarios, records their results and publishes them."""
