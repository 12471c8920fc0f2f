{{- /*
Helm discards a release's earlier values if an upgrade has --set or --values. That must not remove the proxies, so an
upgrade removes a class of this release only if the value for the class is false, and fails if the value is unset.
The same applies to all other values under "ingress", to gateway.namespace and to multiTenancy.enabled, which are
therefore null in values.yaml.

This is the only template that reads from the cluster. It renders nothing, so GitOps tools get the same objects.
*/}}

{{- /* Returns whether an IngressClass uses each of those values, and the value's default. Takes the IngressClass. */}}
{{- define "clarion.ingressSettings" }}
{{- $annotations := .metadata.annotations }}
{{- $prefix := "ingress.clarion-lb.dev/" }}
className: {default: clarion, isInUse: {{ ne .metadata.name "clarion" }}}
defaultPolicy: {default: "", isInUse: {{ hasKey .spec "parameters" }}}
defaultClass: {default: false, isInUse: {{ eq "true" (get $annotations "ingressclass.kubernetes.io/is-default-class") }}}
nginx.enabled: {default: false, isInUse: {{ eq "true" (get $annotations (print $prefix "serve-nginx-class")) }}}
nginx.writeStatus: {default: true, isInUse: {{ eq "false" (get $annotations (print $prefix "write-nginx-status")) }}}
defaultCertificate: {default: "", isInUse: {{ hasKey $annotations (print $prefix "default-certificate") }}}
authServices: {default: [], isInUse: {{ hasKey $annotations (print $prefix "auth-services") }}}
service.loadBalancerIPs: {default: [], isInUse: {{ hasKey $annotations (print $prefix "load-balancer-ips") }}}
service.externalTrafficPolicy: {default: Local, isInUse: {{ eq "Cluster" (get $annotations (print $prefix "external-traffic-policy")) }}}
service.annotations: {default: {}, isInUse: {{ hasKey $annotations (print $prefix "service-annotations") }}}
{{- end }}

{{- with and .Release.IsUpgrade (lookup "rbac.authorization.k8s.io/v1" "ClusterRoleBinding" "" "metallb-system:gateway-controller") }}
{{- $currentNamespace := (first .subjects).namespace }}
{{- $newNamespace := include "clarion.gatewayNamespace" $ }}
{{- $movesByAccident := and (not $.Values.gateway.namespace) (ne $currentNamespace $newNamespace) }}
{{- if and (kindIs "invalid" $.Values.multiTenancy.enabled) (or $.Values.gateway.enabled $.Values.ingress.enabled) }}
{{- range dig "spec" "template" "spec" "containers" list (lookup "apps/v1" "Deployment" $currentNamespace "gateway-controller") }}
{{- if has "--multi-tenancy" .args }}
{{- fail "This upgrade would let every namespace serve every host, because multiTenancy.enabled is no longer set. Add --reset-then-reuse-values to keep the release's values, or set multiTenancy.enabled=false to accept the change." }}
{{- end }}
{{- end }}
{{- end }}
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
{{- else if and $movesByAccident (index $.Values $section "enabled") }}
{{- fail (printf "This upgrade would remove the proxies from namespace %q and interrupt their sites, because gateway.namespace is no longer set. Add --reset-then-reuse-values to keep the release's values, or set gateway.namespace=%s to move the proxies." $currentNamespace $newNamespace) }}
{{- else if and (eq $section "ingress") $.Values.ingress.enabled }}
{{- $class := .metadata.name }}
{{- range $name, $setting := include "clarion.ingressSettings" . | fromYaml }}
{{- if and $setting.isInUse (eq "null" (include "clarion.getValue" (list $.Values.ingress $name))) }}
{{- fail (printf "This upgrade would change how IngressClass %q serves or protects its sites, because ingress.%s is no longer set. Add --reset-then-reuse-values to keep the release's values, or --set-json 'ingress.%[2]s=%s' to accept the change." $class $name (toJson $setting.default)) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
