{{- /* MetalLB's chart rejects this value too. It is not printed, because it can contain BGP passwords. */}}
{{- if .Values.configInline }}
{{- fail `The value configInline is not supported. Remove it and apply the output of "clarion migrate values.yaml".` }}
{{- end }}
{{- include "clarion.checkAddresses" . }}
{{- if and .Values.multiTenancy.domains (not .Values.multiTenancy.enabled) }}
{{- fail "multiTenancy.domains has no effect while multi-tenancy is off. Set multiTenancy.enabled=true, or remove the domains." }}
{{- end }}
{{- if and .Values.gateway.defaultPolicy .Values.gateway.external }}
{{- fail "gateway.defaultPolicy has no effect with gateway.external, because this release has no GatewayClass. Set spec.parametersRef on the GatewayClass, and remove gateway.defaultPolicy." }}
{{- end }}
{{- if and .Values.multiTenancy.enabled (not (or .Values.gateway.enabled .Values.ingress.enabled)) }}
{{- fail "multiTenancy.enabled has no effect, because this release has no gateway controller. Set ingress.enabled or gateway.enabled, or remove multiTenancy." }}
{{- end }}
{{- /* "helm template" does not print the installation notes, so the warnings are repeated as comments. */}}
{{- include "clarion.warnings" . | replace "\n" "\n# " }}
