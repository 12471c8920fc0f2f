# MetalLB's chart uses different object names and labels than MetalLB's manifest.
apiVersion: apps/v1
kind: Deployment
metadata: {name: metallb-controller}
spec:
  selector: {matchLabels: {app.kubernetes.io/name: metallb}}
  template:
    metadata: {labels: {app.kubernetes.io/name: metallb}}
    spec: {containers: [{name: controller, image: quay.io/metallb/controller}]}
