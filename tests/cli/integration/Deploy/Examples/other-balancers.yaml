# The objects that kube-vip (with its cloud provider) and PureLB leave in a cluster.
apiVersion: v1
kind: Namespace
metadata: {name: shop}
---
apiVersion: v1
kind: Namespace
metadata: {name: purelb-system}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: kube-vip-cloud-provider, namespace: kube-system}
spec:
  selector: {matchLabels: &labels {app: kube-vip-cloud-provider}}
  template: {metadata: {labels: *labels}, spec: {containers: [{name: main, image: none}]}}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: kube-vip-ds, namespace: kube-system}
spec:
  selector: {matchLabels: &labels {app: kube-vip-ds}}
  template: {metadata: {labels: *labels}, spec: {containers: [{name: main, image: none}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: allocator, namespace: purelb-system}
spec:
  selector: {matchLabels: &labels {app: allocator}}
  template: {metadata: {labels: *labels}, spec: {containers: [{name: main, image: none}]}}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: lbnodeagent, namespace: purelb-system}
spec:
  selector: {matchLabels: &labels {app: lbnodeagent}}
  template: {metadata: {labels: *labels}, spec: {containers: [{name: main, image: none}]}}
---
apiVersion: v1
kind: Service
metadata:
  name: vip-dual
  namespace: shop
  annotations: {kube-vip.io/loadbalancerIPs: "192.168.1.245,fd00:1::245"}
  finalizers: [service.kubernetes.io/load-balancer-cleanup]
spec: {type: LoadBalancer, loadBalancerIP: 192.168.1.245, ipFamilyPolicy: RequireDualStack, ports: [{port: 80}]}
status: {loadBalancer: {ingress: [{ip: "192.168.1.245"}, {ip: "fd00:1::245"}]}}
---
apiVersion: v1
kind: Service
metadata:
  name: vip-http
  namespace: shop
  annotations: {kube-vip.io/loadbalancerIPs: "192.168.1.246"}
  finalizers: [service.kubernetes.io/load-balancer-cleanup]
spec: {type: LoadBalancer, loadBalancerIP: 192.168.1.246, ports: [{port: 80}]}
status: {loadBalancer: {ingress: [{ip: "192.168.1.246"}]}}
---
apiVersion: v1
kind: Service
metadata:
  name: vip-https
  namespace: shop
  annotations: {kube-vip.io/loadbalancerIPs: "192.168.1.246"}
  finalizers: [service.kubernetes.io/load-balancer-cleanup]
spec: {type: LoadBalancer, loadBalancerIP: 192.168.1.246, ports: [{port: 443}]}
status: {loadBalancer: {ingress: [{ip: "192.168.1.246"}]}}
---
apiVersion: v1
kind: Service
metadata:
  name: purelb-tcp
  namespace: shop
  annotations: {purelb.io/allocated-by: PureLB, purelb.io/allocated-from: default, purelb.io/allow-shared-ip: dns}
spec: {type: LoadBalancer, ports: [{port: 53}]}
status: {loadBalancer: {ingress: [{ip: "192.168.1.247"}]}}
---
apiVersion: v1
kind: Service
metadata:
  name: purelb-udp
  namespace: shop
  annotations: {purelb.io/allocated-by: PureLB, purelb.io/allocated-from: default, purelb.io/allow-shared-ip: dns}
spec: {type: LoadBalancer, ports: [{port: 53, protocol: UDP}]}
status: {loadBalancer: {ingress: [{ip: "192.168.1.247"}]}}
---
apiVersion: v1
kind: Service
metadata: {name: pending, namespace: shop}
spec: {type: LoadBalancer, ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: shared-dual, namespace: shop}
spec: {type: LoadBalancer, ipFamilyPolicy: RequireDualStack, ports: [{port: 80}]}
status: {loadBalancer: {ingress: [{ip: "192.168.1.248"}, {ip: "fd00:1::248"}]}}
---
apiVersion: v1
kind: Service
metadata: {name: shared-ipv4, namespace: shop}
spec: {type: LoadBalancer, ipFamilies: [IPv4], ports: [{port: 81}]}
status: {loadBalancer: {ingress: [{ip: "192.168.1.248"}]}}
---
apiVersion: v1
kind: Service
metadata: {name: shared-ipv6, namespace: shop}
spec: {type: LoadBalancer, ipFamilies: [IPv6], ports: [{port: 82}]}
status: {loadBalancer: {ingress: [{ip: "fd00:1::248"}]}}
---
apiVersion: v1
kind: Service
metadata: {name: vip-ipv6, namespace: shop}
spec: {type: LoadBalancer, ipFamilies: [IPv6], ports: [{port: 81}]}
status: {loadBalancer: {ingress: [{ip: "fd00:1::245"}]}}
