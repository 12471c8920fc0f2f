"""Compares the proxy of Clarion with nginx, HAProxy and Traefik."""
