"""The implementation of the `cluster` command."""
