{{- /*
Helm discards a release's earlier values if an upgrade has --set or --values. That must not remove the proxies, so an
upgrade removes a class of this release only if the value for the class is false, and fails if the value is unset.
The same applies to the values without which the IngressClass would lose sites or an access control.

This is the only template that reads from the cluster. It renders nothing, so GitOps tools get the same objects.
*/}}
{{- if and .Release.IsUpgrade (lookup "rbac.authorization.k8s.io/v1" "ClusterRole" "" "metallb-system:gateway-controller") }}
{{- $apiVersions := dict "gateway" "gateway.networking.k8s.io/v1" "ingress" "networking.k8s.io/v1" }}
{{- range $section, $apiVersion := $apiVersions }}
{{- $kind := printf "%sClass" (title $section) }}
{{- $isUnset := kindIs "invalid" (index $.Values $section "enabled") }}
{{- if $.Capabilities.APIVersions.Has (printf "%s/%s" $apiVersion $kind) }}
{{- range (lookup $apiVersion $kind "" "").items }}
{{- $release := dig "annotations" "meta.helm.sh/release-name" "" .metadata }}
{{- $controller := .spec.controller | default .spec.controllerName }}
{{- if and (eq $release $.Release.Name) (hasPrefix "clarion-lb.dev/" $controller) }}
{{- if $isUnset }}
{{- fail (printf "This upgrade would remove %s %q and take its sites down, because %s.enabled is no longer set. Add --reset-then-reuse-values to keep the release's values, or set %[3]s.enabled=false to remove the class." $kind .metadata.name $section) }}
{{- else if and (eq $section "ingress") $.Values.ingress.enabled }}
{{- $class := .metadata.name }}
{{- $servesNginx := eq "true" (dig "annotations" "ingress.clarion-lb.dev/serve-nginx-class" "" .metadata) }}
{{- $inUse := dict "className" (ne $class "clarion") "defaultPolicy" .spec.parameters "nginx.enabled" $servesNginx }}
{{- $defaults := dict "className" "clarion" "defaultPolicy" `""` "nginx.enabled" "false" }}
{{- range $name, $default := $defaults }}
{{- if and (index $inUse $name) (eq "null" (include "clarion.getValue" (list $.Values.ingress $name))) }}
{{- fail (printf "This upgrade would change how IngressClass %q serves or protects its sites, because ingress.%s is no longer set. Add --reset-then-reuse-values to keep the release's values, or set ingress.%[2]s=%s to accept the change." $class $name $default) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
