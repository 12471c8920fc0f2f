{{/*
The templates render namespaces with toYaml. It quotes names such as "y" or "123", which YAML would otherwise parse as a
boolean or a number, and leaves all other names unquoted.
*/}}

{{/* Returns a value as JSON, or "null" if it is not set. Takes .Values and the value's dotted path. */}}
{{- define "clarion.getValue" -}}
{{- $value := index . 0 }}
{{- range splitList "." (index . 1) | compact }}
{{- $value = index (kindIs "map" $value | ternary $value dict) . }}
{{- end }}
{{- toJson $value }}
{{- end }}

{{/* Returns the namespace of the gateway controller and the proxies. Takes the root context. */}}
{{- define "clarion.gatewayNamespace" -}}
{{ .Values.gateway.namespace | default "clarion-gateway" }}
{{- end }}

{{/* Returns the namespaces that contain Clarion's pods, separated by commas. Takes the root context. */}}
{{- define "clarion.namespaces" -}}
{{ .Release.Namespace }}{{ if or .Values.gateway.enabled .Values.ingress.enabled }},{{ include "clarion.gatewayNamespace" . }}{{ end }}
{{- end }}

{{/* Returns the warnings about values without effect, each preceded by a line break. Takes the root context. */}}
{{- define "clarion.warnings" -}}
{{- $metallb := .Files.Get "metallb.yaml" | fromYaml }}
{{- range $name, $rule := $metallb.unsupported }}
{{- $value := include "clarion.getValue" (list $.Values $name) }}
{{- $harmless := list "null" `""` }}
{{- range $rule.harmless }}{{ $harmless = append $harmless (toJson .) }}{{ end }}
{{- if not (has $value $harmless) }}
WARNING: {{ $name }}={{ $value }} has no effect. {{ $rule.fix }}
{{- end }}
{{- end }}
{{- range $section, $known := $metallb.known }}
{{- $values := include "clarion.getValue" (list $.Values $section) }}
{{- range $key, $_ := hasPrefix "{" $values | ternary $values "{}" | fromJson }}
{{- if not (has $key $known) }}
WARNING: {{ $section }}.{{ $key }} is unknown and has no effect. Correct its name or remove it.
{{- end }}
{{- end }}
{{- end }}
{{- range $reason, $names := $metallb.ignored }}
{{- $ignoredNames := list }}
{{- range $names }}
{{- if ne "null" (include "clarion.getValue" (list $.Values .)) }}{{ $ignoredNames = append $ignoredNames . }}{{ end }}
{{- end }}
{{- with $ignoredNames }}
Ignored because {{ $reason }}: {{ join ", " . }}
{{- end }}
{{- end }}
{{- end }}

{{/* Renders labels or annotations. Kubernetes requires strings, so numbers and booleans are converted. */}}
{{- define "clarion.strings" -}}
{{- $strings := dict }}
{{- range $key, $value := . }}
{{- if not (kindIs "invalid" $value) }}
{{- $_ := set $strings $key (kindIs "string" $value | ternary $value (toJson $value)) }}
{{- end }}
{{- end }}
{{- toYaml $strings }}
{{- end }}

{{/* Returns "true" unless a component's values disable it. The key can be missing after --reuse-values. */}}
{{- define "clarion.isEnabled" -}}
{{ if ne (toString .enabled) "false" }}true{{ end }}
{{- end }}

{{/* Returns "true" if the controller serves the admission webhook. Takes the root context. */}}
{{- define "clarion.hasWebhook" -}}
{{ if ne (toString .Values.controller.webhookMode) "disabled" }}{{ include "clarion.isEnabled" .Values.controller }}{{ end }}
{{- end }}
