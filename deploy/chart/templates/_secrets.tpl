{{/*
Renders a Secret that a controller fills. Takes the name and the namespace.
The controllers cannot create Secrets, because RBAC cannot restrict "create" by name or type, and a Secret of type
kubernetes.io/service-account-token yields the token of any ServiceAccount in the namespace.
*/}}
{{- define "clarion.emptySecret" -}}
---
# A controller fills this Secret. It has no data field here, so that applying it again preserves the contents.
apiVersion: v1
kind: Secret
type: Opaque
metadata:
  name: {{ index . 0 }}
  namespace: {{ index . 1 | toYaml }}
  labels:
    app: metallb
{{- end }}
