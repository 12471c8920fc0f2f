# The parts of the chart that the gateway controller needs, and a Gateway for the applications.
{apiVersion: v1, kind: Namespace, metadata: {name: clarion-gateway}}
---
{apiVersion: v1, kind: Secret, metadata: {name: clarion-gateway-authority, namespace: clarion-gateway}}
---
{apiVersion: v1, kind: Secret, metadata: {name: clarion-gateway-proxy, namespace: clarion-gateway}}
---
{apiVersion: v1, kind: Secret, metadata: {name: clarion-gateway-viewer, namespace: clarion-gateway}}
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: {name: clarion}
spec: {controller: clarion-lb.dev/ingress}
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: clarion}
spec: {controllerName: clarion-lb.dev/gateway}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: front}
spec:
  gatewayClassName: clarion
  listeners: [{name: https, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: site}]}}]
