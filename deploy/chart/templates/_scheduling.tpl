{{/*
Returns a non-empty string if fewer than two nodes accept a component's pods. Takes the component's values.
Without a cluster, as in "helm template", lookup returns no nodes and the result is empty.
*/}}
{{- define "clarion.hasTooFewNodes" -}}
{{- $nodes := (lookup "v1" "Node" "" "").items }}
{{- $acceptingNodeCount := include "clarion.countAcceptingNodes" (list $nodes .) | int }}
{{- if and $nodes (lt $acceptingNodeCount 2) }}true{{ end }}
{{- end }}

{{/*
Counts the nodes that match a component's nodeSelector and whose taints it tolerates. Affinity is not evaluated.
Takes a list of Nodes and the component's values.
*/}}
{{- define "clarion.countAcceptingNodes" -}}
{{- $component := index . 1 }}
{{- $count := 0 }}
{{- range $node := index . 0 }}
  {{- $accepts := true }}
  {{- range $key, $value := $component.nodeSelector }}
    {{- if ne (get ($node.metadata.labels | default dict) $key) (toString $value) }}
      {{- $accepts = false }}
    {{- end }}
  {{- end }}
  {{- range $taint := ($node.spec | default dict).taints }}
    {{- /* Kubernetes sets the node.kubernetes.io/ taints temporarily, for example on a cordoned node. */}}
    {{- $isPermanent := not (hasPrefix "node.kubernetes.io/" $taint.key) }}
    {{- $isTolerated := include "clarion.tolerates" (list $component.tolerations $taint) }}
    {{- if and $isPermanent (ne $taint.effect "PreferNoSchedule") (not $isTolerated) }}
      {{- $accepts = false }}
    {{- end }}
  {{- end }}
  {{- if $accepts }}
    {{- $count = add1 $count }}
  {{- end }}
{{- end }}
{{- $count }}
{{- end }}

{{/* Returns a non-empty string if a toleration matches a taint. Takes a list of tolerations and the taint. */}}
{{- define "clarion.tolerates" -}}
{{- $taint := index . 1 }}
{{- range index . 0 }}
  {{- $matchesKey := eq (.key | default $taint.key) $taint.key }}
  {{- $matchesEffect := eq (.effect | default $taint.effect) $taint.effect }}
  {{- $matchesValue := or (eq (.operator | default "") "Exists") (eq (.value | default "") ($taint.value | default "")) }}
  {{- if and $matchesKey $matchesEffect $matchesValue }}true{{ end }}
{{- end }}
{{- end }}
