"""Compares clarion vip with keepalived."""
