# Made from deploy/chart by `dotnet run --project deploy/generator`; edit that, not this.
---
# Allows the controller to read the API server's virtual IP from the pods of "clarion vip". This Role is optional.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: clarion-vip-reader
  namespace: kube-system
  labels:
    app: metallb
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: clarion-vip-reader
  namespace: kube-system
  labels:
    app: metallb
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: clarion-vip-reader
subjects:
  - kind: ServiceAccount
    name: controller
    namespace: metallb-system
