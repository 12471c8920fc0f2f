# Installs Clarion with stable flows enabled (docs/guides/stable-flows.md). Usage: kubectl apply -k deploy/stable-flows
# The result is the same as with the Helm value speaker.stableFlows.enabled=true.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../manifests
patches:
  - target: {kind: DaemonSet, name: speaker}
    patch: |
      - {op: add, path: /spec/template/spec/containers/0/args/-, value: --stable-flows}
