# One of the webhooks in MetalLB's manifest, and their Service.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: metallb-webhook-configuration}
webhooks:
  - name: bgppeersvalidationwebhook.metallb.io
    admissionReviewVersions: [v1]
    failurePolicy: Fail
    sideEffects: None
    clientConfig: {service: {name: metallb-webhook-service, namespace: metallb-system, path: /theirs}}
    rules: [{apiGroups: [metallb.io], apiVersions: [v1beta2], resources: [bgppeers], operations: [UPDATE]}]
---
apiVersion: v1
kind: Service
metadata: {name: metallb-webhook-service, namespace: metallb-system}
spec: {selector: {component: controller}, ports: [{port: 443, targetPort: 9443}]}
