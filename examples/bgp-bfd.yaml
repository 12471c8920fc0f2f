# BGP mode: the nodes advertise the load balancer IP to a router, which spreads connections across them with ECMP.
# The router must accept BGP sessions from the nodes and have BFD enabled. See docs/guides/bgp-routers.md.
#
# Verify it from a client whose traffic passes through the router:
#   clarion bgp sessions
#   curl http://192.168.10.1
apiVersion: v1
kind: Namespace
metadata:
  name: example-bgp
---
# With these values, BFD detects a dead node or link after 3 x 300 ms.
apiVersion: metallb.io/v1beta1
kind: BFDProfile
metadata:
  name: example-bgp
  namespace: metallb-system
spec:
  transmitInterval: 300
  receiveInterval: 300
  detectMultiplier: 3
---
# Every node opens a session to this router. Replace the IP and the AS numbers with your own.
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata:
  name: example-bgp
  namespace: metallb-system
spec:
  myASN: 64500
  peerASN: 64501
  peerAddress: 192.168.1.1
  bfdProfile: example-bgp
---
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata:
  name: example-bgp
  # Pools and advertisements must be in Clarion's namespace.
  namespace: metallb-system
spec:
  # Replace this range with unused IPs from outside the subnet of your nodes.
  addresses:
    - 192.168.10.1-192.168.10.254
  # Assign these IPs only to Services that request them.
  autoAssign: false
---
# Advertise each assigned IP of the pool as a host route.
apiVersion: metallb.io/v1beta1
kind: BGPAdvertisement
metadata:
  name: example-bgp
  namespace: metallb-system
spec:
  ipAddressPools:
    - example-bgp
  peers:
    - example-bgp
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
  namespace: example-bgp
spec:
  replicas: 3
  selector:
    matchLabels:
      app: web
  template:
    metadata:
      labels:
        app: web
    spec:
      containers:
        - name: web
          image: nginx
          ports:
            - containerPort: 80
---
apiVersion: v1
kind: Service
metadata:
  name: web
  namespace: example-bgp
  annotations:
    metallb.io/address-pool: example-bgp
spec:
  type: LoadBalancer
  # Only nodes with a ready pod advertise the IP, and pods see the client's IP.
  externalTrafficPolicy: Local
  selector:
    app: web
  ports:
    - port: 80
