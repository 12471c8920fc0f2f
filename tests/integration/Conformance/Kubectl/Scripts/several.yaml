apiVersion: v1
kind: Service
metadata:
  name: balanced
  labels: {app: one}
spec:
  type: LoadBalancer
  selector: {app: one}
  ports: [{name: http, port: 80}, {name: https, port: 443, protocol: TCP}]
---
apiVersion: v1
kind: Service
metadata:
  name: elsewhere
spec:
  type: ExternalName
  externalName: example.org
---
apiVersion: v1
kind: Service
metadata:
  name: headless
  labels: {app: two}
spec:
  clusterIP: None
  selector: {app: two, tier: back}
  ports: [{port: 53, protocol: UDP}]
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: settings
  labels: {app: two}
data:
  a: "1"
  b: |
    two
    lines
---
apiVersion: v1
kind: Secret
metadata:
  name: hidden
stringData:
  password: secret
---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata:
  name: held
spec:
  holderIdentity: me
  leaseDurationSeconds: 15
  renewTime: "2026-01-01T09:00:01.123456Z"
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata:
  name: balanced-1
  labels: {kubernetes.io/service-name: balanced}
addressType: IPv4
endpoints:
- {addresses: [192.0.2.201], nodeName: n1, conditions: {ready: true}}
- {addresses: [192.0.2.202], conditions: {ready: false}}
ports:
- {name: http, port: 8080}
