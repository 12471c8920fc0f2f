# The BGPPeer webhook has a different name in MetalLB's chart than in MetalLB's manifest.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: metallb-webhook-configuration}
webhooks:
  - name: bgppeervalidationwebhook.metallb.io
    admissionReviewVersions: [v1]
    failurePolicy: Fail
    sideEffects: None
    clientConfig: {service: {name: metallb-webhook-service, namespace: metallb-system, path: /theirs}}
    rules: [{apiGroups: [metallb.io], apiVersions: [v1beta2], resources: [bgppeers], operations: [UPDATE]}]
  - name: ipaddresspoolvalidationwebhook.metallb.io
    admissionReviewVersions: [v1]
    failurePolicy: Fail
    sideEffects: None
    clientConfig: {service: {name: metallb-webhook-service, namespace: metallb-system, path: /theirs}}
    rules: [{apiGroups: [metallb.io], apiVersions: [v1beta1], resources: [ipaddresspools], operations: [UPDATE]}]
---
apiVersion: v1
kind: Service
metadata: {name: metallb-webhook-service, namespace: metallb-system}
spec: {selector: {app.kubernetes.io/component: controller}, ports: [{port: 443, targetPort: 9443}]}
