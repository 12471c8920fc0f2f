# A web server behind a Service and an Ingress. The backend of stalled.example.com never reads a request.
apiVersion: v1
kind: Pod
metadata: {name: web, labels: {app: web}}
spec:
  containers:
    - {name: web, image: "whoami:1"}
    - name: stalled
      image: whoami:1
      command: [/usr/bin/perl, -MIO::Socket, -e, "$s = IO::Socket::INET->new(LocalPort => 81, Listen => 4096); sleep"]
---
apiVersion: v1
kind: Service
metadata: {name: web, annotations: {metallb.io/loadBalancerIPs: "10.89.0.200,fd89::200"}}
spec:
  type: LoadBalancer
  ipFamilyPolicy: RequireDualStack
  selector: {app: web}
  ports: [{name: web, port: 80}, {name: stalled, port: 81}]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: web}
spec:
  ingressClassName: clarion
  tls: [{hosts: [www.example.com], secretName: site}]
  rules:
    - host: www.example.com
      http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}
    - host: stalled.example.com
      http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 81}}}}]}
