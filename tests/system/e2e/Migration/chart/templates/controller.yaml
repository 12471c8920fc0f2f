{{- if not .Values.controller.hostNetwork }}
apiVersion: v1
kind: Service
metadata:
  name: ingress-nginx-controller
  labels: {{ merge (dict "app.kubernetes.io/name" "ingress-nginx") .Values.controller.service.labels | toJson }}
  annotations: {{ toJson .Values.controller.service.annotations }}
spec:
  type: LoadBalancer
  externalTrafficPolicy: {{ .Values.controller.service.externalTrafficPolicy }}
  selector: {app.kubernetes.io/name: ingress-nginx, app.kubernetes.io/component: controller}
  ports:
    - {name: http, port: 80, targetPort: http, appProtocol: http}
    - {name: https, port: 443, targetPort: https, appProtocol: https}
    - {name: 2222-tcp, port: 2222, targetPort: 2222-tcp}
{{- end }}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: ingress-nginx-controller}
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: ingress-nginx}
  template:
    metadata:
      labels: {app.kubernetes.io/name: ingress-nginx, app.kubernetes.io/component: controller}
      annotations: {{ toJson .Values.controller.podAnnotations }}
    spec:
      hostNetwork: {{ .Values.controller.hostNetwork }}
      dnsPolicy: ClusterFirstWithHostNet
      containers:
        - name: controller
          image: registry.k8s.io/ingress-nginx/controller:v1.11.0
          args:
            - /nginx-ingress-controller
            - --publish-service=ingress-nginx/ingress-nginx-controller
            - --configmap=ingress-nginx/ingress-nginx-controller
            - --tcp-services-configmap=ingress-nginx/ingress-nginx-tcp
          ports:
            - {name: http, containerPort: 80}
            - {name: https, containerPort: 443}
            - {name: 2222-tcp, containerPort: 2222}
          readinessProbe: {tcpSocket: {port: http}, periodSeconds: 1, timeoutSeconds: 10}
          resources: {requests: {cpu: 100m}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: ingress-nginx-controller}
data: {allow-snippet-annotations: "true", annotations-risk-level: Critical}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: ingress-nginx-tcp}
data: {"2222": "web/page:80"}
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: {name: nginx}
spec: {controller: k8s.io/ingress-nginx}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: ingress-nginx}
rules: [{apiGroups: [networking.k8s.io], resources: [ingresses/status], verbs: [update]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: ingress-nginx}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: ingress-nginx}
subjects: [{kind: ServiceAccount, name: default, namespace: ingress-nginx}]
