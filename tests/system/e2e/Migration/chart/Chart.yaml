apiVersion: v2
name: ingress-nginx
description: A stand-in for ingress-nginx. It has the same objects, and runs nginx with a fixed configuration.
version: 1.0.0
