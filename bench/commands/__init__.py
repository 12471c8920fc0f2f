"""Times the CLI and the dashboard on a cluster with real nodes."""
