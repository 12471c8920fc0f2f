{{- /* MetalLB's chart rejects this value too. It is not printed, because it can contain BGP passwords. */}}
{{- if .Values.configInline }}
{{- fail `The value configInline is not supported. Remove it and apply the output of "clarion migrate values.yaml".` }}
{{- end }}
{{- range .Values.addresses }}
{{- if not (regexMatch "^[0-9A-Fa-f.:]+(/[0-9]+| *- *[0-9A-Fa-f.:]+)$" .) }}
{{- fail (printf "%q in addresses is neither a CIDR nor a range. Use a form such as 192.0.2.10-192.0.2.20, 192.0.2.10/32 or 2001:db8::/64." .) }}
{{- end }}
{{- $ends := splitList "-" . }}
{{- $first := first $ends | include "clarion.sortableIP" }}
{{- $last := last $ends | include "clarion.sortableIP" }}
{{- if and (eq (len $first) (len $last)) (gt $first $last) }}
{{- fail (printf "The range %q in addresses is reversed. Write %s-%s." . (last $ends | trim) (first $ends | trim)) }}
{{- end }}
{{- end }}
{{- if and .Values.multiTenancy.domains (not .Values.multiTenancy.enabled) }}
{{- fail "multiTenancy.domains has no effect while multi-tenancy is off. Set multiTenancy.enabled=true, or remove the domains." }}
{{- end }}
{{- if and .Values.multiTenancy.enabled (not (or .Values.gateway.enabled .Values.ingress.enabled)) }}
{{- fail "multiTenancy.enabled has no effect, because this release has no gateway controller. Set ingress.enabled or gateway.enabled, or remove multiTenancy." }}
{{- end }}
{{- /* "helm template" does not print the installation notes, so the warnings are repeated as comments. */}}
{{- include "clarion.warnings" . | replace "\n" "\n# " }}
