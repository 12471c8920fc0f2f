"""Runs each test of an application through three fronts: nginx, an Ingress and an HTTPRoute.

    client --> load balancer --> nginx or Clarion's proxy --> application
               127.0.0.1:443     on the host n1 or n2

Only the proxies and the API server have separate network namespaces. The processes end with the PID namespace of
tests/rigs/cluster/isolated.
"""
