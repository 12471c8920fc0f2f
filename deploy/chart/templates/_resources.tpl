{{/*
Renders the resources of a container. The API server rejects a request above the limit, so a default request is lowered
to the user's limit. Helm merges the defaults into the values, so a default is recognized by its value in values.yaml.
*/}}
{{- define "clarion.resources" -}}
{{- $resources := deepCopy (. | default dict) }}
{{- $requests := $resources.requests | default dict }}
{{- $limits := $resources.limits | default dict }}
{{- range $name, $defaults := dict "cpu" (list "100m") "memory" (list "48Mi" "64Mi") }}
{{- $request := index $requests $name }}
{{- $limit := index $limits $name }}
{{- if and (has (toString $request) $defaults) (not (kindIs "invalid" $limit)) }}
{{- if lt (include "clarion.parseQuantity" $limit | float64) (include "clarion.parseQuantity" $request | float64) }}
{{- $_ := set $requests $name $limit }}
{{- end }}
{{- end }}
{{- end }}
{{- /* Kubernetes would copy the limit into a missing request. Zero is no default, because a LimitRange can reject it. */}}
{{- if and (kindIs "invalid" $requests.cpu) (not (kindIs "invalid" $limits.cpu)) }}
{{- $_ := set $resources "requests" (set $requests "cpu" "0") }}
{{- end }}
{{- toYaml $resources }}
{{- end }}

{{/* Returns a Kubernetes quantity, such as 32Mi, 50M or 1e8, as a plain number. */}}
{{- define "clarion.parseQuantity" -}}
{{- $text := toString . }}
{{- $number := regexFind `^\+?[0-9.]+([eE][-+]?[0-9]+)?` $text }}
{{- $factors := dict "" 1 "n" 1e-9 "u" 1e-6 "m" 1e-3 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "E" 1e18
  "Ki" 0x1p10 "Mi" 0x1p20 "Gi" 0x1p30 "Ti" 0x1p40 "Pi" 0x1p50 "Ei" 0x1p60 }}
{{- $factor := get $factors (trimPrefix $number $text) }}
{{- if not (and $number $factor) }}
{{- fail (printf "The resource limit %q is not a quantity. Use a value such as 128Mi or 500m." $text) }}
{{- end }}
{{- mulf (float64 $number) $factor }}
{{- end }}
