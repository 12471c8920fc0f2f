"""Tests Gateway API implementations under change and at scale, like the public gateway-api-bench."""
