apiVersion: v2
name: metallb
version: 0.16.2
