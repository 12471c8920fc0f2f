"""Provides the network, the cluster and the clients for the stock-kernel suite."""
