apiVersion: v1
kind: Node
metadata:
  name: NODE
  labels: {node-role.kubernetes.io/worker: "", kubernetes.io/hostname: NODE}
---
apiVersion: v1
kind: Pod
metadata:
  name: one
  labels: {app: one}
spec:
  nodeName: NODE
  containers: [{name: c, image: i}]
